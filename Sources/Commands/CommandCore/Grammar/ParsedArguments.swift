/// The command line of a client command, split into its parts. The commands interpret these.
package struct ParsedArguments: Sendable {
    /// The words and flags. The number of words has been checked against the command table.
    package var given = GivenArguments()
    /// The program after `--`, with its arguments.
    package var child: [String] = []
    package var options = ClientOptions()

    /// The command, such as `lease grant`.
    package var command: String { given.command }

    package var words: [String] {
        get { given.words }
        set { given.words = newValue }
    }

    package var flags: [String: GivenArguments.Value] {
        get { given.flags }
        set { given.flags = newValue }
    }

    /// The value of a flag; nil if it is not given.
    package func value<Value>(of flag: Flag<Value>) throws(UsageError) -> Value? { try given.value(of: flag) }

    package func has(_ flag: Flag<Bool>) throws(UsageError) -> Bool { try given.has(flag) }

    package func word(_ position: Int) -> String? { position < words.count ? words[position] : nil }

    /// An argument as bytes: its UTF-8 text, or decoded according to `--hex` or `--base64`.
    package func bytes(_ position: Int) throws(UsageError) -> [UInt8] { try bytes(word(position) ?? "") }

    /// The same for a flag whose value is a key or a value.
    package func bytes(of flag: Flag<String>) throws(UsageError) -> [UInt8]? { try value(of: flag).map(bytes) }

    package func bytes(_ text: String) throws(UsageError) -> [UInt8] {
        guard let bytes = options.notation.read(text) else {
            throw problem("\(UsageError.quoted(text)) is not valid \(options.notation.rawValue)")
        }
        return bytes
    }

    /// All settings with their origins, for troubleshooting. Users and passwords are hidden.
    package var settings: [String] {
        flags.sorted { $0.key < $1.key }.map { name, given in
            let isSecret = name.hasSuffix("user") || name.hasSuffix("password")
            return "\(given.origin)=\(isSecret ? "…" : given.text)"
        }
    }

    package func problem(_ text: String) -> UsageError { given.problem(text) }

    /// Throws if more than one of these flags is given.
    package func reject(_ flags: [any FlagDescription]) throws(UsageError) { try given.reject(flags) }
}

extension UsageError {
    /// The error as `holdfast` prints it, with the command for its help.
    package var message: String {
        let name = command.isEmpty ? "holdfast" : "holdfast \(command)"
        return "\(name): \(problem)\nTry: \(command.isEmpty ? "holdfast help" : "holdfast help \(command)")"
    }
}
