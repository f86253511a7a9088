package import CommandCore
package import EtcdAPI
internal import Holdfast
internal import LinuxSystem
internal import Protobuf

/// A transaction in the text format of etcdctl: comparisons, an empty line, the operations to execute if all comparisons hold, an empty
/// line, and the operations to execute otherwise.
///
///     mod("config/region") = "42"
///     value("config/region") != "us"
///
///     put config/region "us"
///     get config/ --prefix
///
///     get config/region
///
/// Lines that begin with `#` are comments.
package struct TransactionScript: Hashable, Sendable {
    /// A syntax error in a script, with its line.
    package struct Failure: Error, Hashable {
        /// Counted from 1.
        var line: Int
        var problem: String
    }

    enum Part: Int, Hashable, Sendable { case comparisons, success, failure, end }

    package private(set) var request = TxnRequest()
    /// The part that the next line belongs to.
    private(set) var part = Part.comparisons
    private var lineCount = 0
    private let options: ClientOptions

    package static func == (a: Self, b: Self) -> Bool { a.request == b.request }

    package func hash(into hasher: inout Hasher) { hasher.combine(request.encoded()) }

    init(_ options: ClientOptions) { self.options = options }

    /// Parses a complete script. Parts may be missing at its end, and it may end with any number of empty lines.
    init(_ file: [UInt8], _ options: ClientOptions) throws(Failure) {
        self.init(options)
        let text = try decoded(file)
        let lineEnd = UInt8(ascii: text.contains(UInt8(ascii: "\n")) ? "\n" : "\r")
        for line in text.split(separator: lineEnd, omittingEmptySubsequences: false) { try parse(line) }
    }

    package init(_ text: String, _ options: ClientOptions) throws(Failure) { try self.init(Array(text.utf8), options) }

    /// Parses the next line. An empty line ends a part.
    mutating func add(_ line: ArraySlice<UInt8>) throws(Failure) { try parse(decoded(Array(line))[...]) }

    private func decoded(_ lines: [UInt8]) throws(Failure) -> [UInt8] {
        do throws(FileText.EncodingError) {
            return try FileText.utf8(lines)
        } catch {
            throw Failure(
                line: lineCount + error.line,
                problem: "\(error.reason). Save the script as UTF-8, or use --hex or --base64")
        }
    }

    private mutating func parse(_ line: ArraySlice<UInt8>) throws(Failure) {
        lineCount += 1
        guard let first = line.first(where: { !ScriptWords.isSpace($0) }) else {
            part = Part(rawValue: part.rawValue + 1) ?? .end
            return
        }
        guard first != UInt8(ascii: "#") else { return }
        do throws(ScriptWords.Failure) {
            switch part {
            case .comparisons: request.compares.append(try ScriptCondition.parse(line, options.notation))
            case .success: request.success.append(try Self.operation(line, options))
            case .failure: request.failure.append(try Self.operation(line, options))
            case .end:
                throw ScriptWords.Failure(
                    problem: "the third empty line has ended the transaction: write one empty line between its parts")
            }
        } catch {
            throw Failure(line: lineCount, problem: error.problem)
        }
    }

    /// Parses an operation. It has the same syntax as the client command with the same name, and the same table describes it.
    private static func operation(_ text: ArraySlice<UInt8>, _ options: ClientOptions) throws(ScriptWords.Failure)
        -> RequestOp
    {
        let words = try ScriptWords.split(text)
        let entries = [GetCommand.entry, PutCommand.entry, DeleteCommand.entry]
        guard let name = words.first, entries.contains(where: { $0.name == name }) else {
            throw ScriptWords.Failure(problem: "unknown operation: use get, put or del")
        }
        do throws(UsageError) {
            guard case .run(_, var line) = try ArgumentParser(commands: entries, environment: [:]).parse(words) else {
                throw UsageError(name, "help is not available in transactions")
            }
            let allowed = (entries.first { $0.name == name }?.flags ?? []) + notations
            let others = Set(line.flags.keys).subtracting(Set(allowed.map(\.name)).subtracting(flagsOfCommands))
            if let flag = others.min() {
                throw line.problem("--\(flag) is not supported in transactions")
            }
            if line.options.notation == .text { line.options.notation = options.notation }
            return try operation(line)
        } catch {
            throw ScriptWords.Failure(problem: "\(error.command): \(error.problem)")
        }
    }

    private static let notations: [any FlagDescription] = [ClientOptions.hex, ClientOptions.base64]
    /// They would have no effect in an operation.
    private static let flagsOfCommands = [WriteFlags.requestID.name, GetCommand.valueOnly.name]

    private static func operation(_ line: ParsedArguments) throws(UsageError) -> RequestOp {
        switch line.command {
        case "get": return RequestOp(request: .range(try GetCommand(line).request))
        case "del": return RequestOp(request: .deleteRange(try DeleteCommand(line).request))
        default:
            var put = try PutCommand(line).request
            guard line.words.count > 1 || put.ignoreValue else { throw line.problem("missing VALUE") }
            // Here - is a value too.
            put.value = try line.bytes(1)
            return RequestOp(request: .put(put))
        }
    }
}
