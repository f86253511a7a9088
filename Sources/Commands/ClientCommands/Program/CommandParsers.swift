internal import Protobuf

/// Parsers of command lines and scripts, for the fuzz targets. No command is run.
package enum CommandParsers {
    private static let commands = CommandTable(others: []).commands

    /// Parses a command line as the program does. Returns the error message as it would appear on a terminal; nil if there is no error.
    ///
    /// - Parameter others: the commands that the program adds to the table.
    package static func problem(on arguments: [String], others: [CommandEntry], dialect: Dialect) -> String? {
        do throws(UsageError) {
            let parser = ArgumentParser(commands: commands + others, environment: [:], dialect: dialect)
            switch try parser.parse(arguments) {
            case .help(let path): return HelpText(CommandTable(others: others), path).text.isEmpty ? "" : nil
            case .topic(let topic): return topic.text().isEmpty ? "" : nil
            case .run(let make, let line): _ = try make(line)
            case .local, .program: break
            }
            return nil
        } catch {
            return String(decoding: VisibleText.harmless(Array(error.message.utf8)), as: UTF8.self)
        }
    }

    /// Parses a transaction script. Returns the encoded request; nil if the script is invalid.
    package static func transaction(_ text: String) -> [UInt8]? {
        (try? TransactionScript(text, ClientOptions()))?.request.encoded()
    }

    /// Parses a file of `export` in pieces of this size. Returns the number of its keys; nil if it is invalid.
    package static func exportedKeys(in bytes: [UInt8], pieceBytes: Int) -> Int? {
        var parser = ExportParser()
        do {
            for start in stride(from: 0, to: bytes.count, by: pieceBytes) {
                _ = try parser.add(Array(bytes[start...].prefix(pieceBytes)))
            }
            try parser.finish()
            return parser.keys
        } catch {
            return nil
        }
    }

    /// Whether each notation parses its own output to the same bytes.
    package static func notationsAreReversible(_ bytes: [UInt8]) -> Bool {
        [ByteNotation.hex, .base64].allSatisfy { notation in
            notation.read(String(decoding: notation.write(bytes), as: UTF8.self)) == bytes
        }
    }
}
