internal import EtcdAPI
internal import Holdfast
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
struct TransactionScript: Hashable, Sendable {
    /// A syntax error in a script, with its line.
    struct Failure: Error, Hashable {
        /// Counted from 1.
        var line: Int
        var problem: String
    }

    enum Part: Int, Hashable, Sendable { case comparisons, success, failure, end }

    private(set) var request = TxnRequest()
    /// The part that the next line belongs to.
    private(set) var part = Part.comparisons
    private var lineCount = 0
    private let options: ClientOptions

    static func == (a: Self, b: Self) -> Bool { a.request == b.request }

    func hash(into hasher: inout Hasher) { hasher.combine(request.encoded()) }

    init(_ options: ClientOptions) { self.options = options }

    /// Parses a complete script. Parts may be missing at its end, and it may end with any number of empty lines.
    init(_ text: String, _ options: ClientOptions) throws(Failure) {
        self.init(options)
        // Windows files have CR LF line endings, which Swift treats as one character, and may begin with a byte order mark.
        let text = text.replacing("\r\n", with: "\n").replacing("\u{FEFF}", with: "", maxReplacements: 1)
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            if part == .end { part = .failure }
            try add(line)
        }
    }

    /// Parses the next line. An empty line ends a part.
    mutating func add(_ line: Substring) throws(Failure) {
        lineCount += 1
        var line = line.drop(while: Self.isSpace)
        while line.last.map(Self.isSpace) == true { line.removeLast() }
        guard !line.hasPrefix("#") else { return }
        guard !line.isEmpty else {
            part = Part(rawValue: part.rawValue + 1) ?? .end
            return
        }
        do throws(SyntaxFailure) {
            switch part {
            case .comparisons: request.compares.append(try ScriptCondition.parse(line, options.notation))
            case .success: request.success.append(try Self.operation(line, options))
            case .failure: request.failure.append(try Self.operation(line, options))
            case .end: break
            }
        } catch {
            throw Failure(line: lineCount, problem: error.text)
        }
    }

    private static func isSpace(_ character: Character) -> Bool { [" ", "\t", "\r"].contains(character) }

    struct SyntaxFailure: Error {
        var text: String
    }

    static func words(_ text: Substring) throws(SyntaxFailure) -> [String] {
        do throws(ScriptWords.Failure) {
            return try ScriptWords.split(text)
        } catch {
            throw SyntaxFailure(text: error.problem)
        }
    }

    /// Parses an operation. It has the same syntax as the client command with the same name, and the same table describes it.
    private static func operation(_ text: Substring, _ options: ClientOptions) throws(SyntaxFailure) -> RequestOp {
        let words = try words(text)
        let entries = [GetCommand.entry, PutCommand.entry, DeleteCommand.entry]
        guard let name = words.first, entries.contains(where: { $0.name == name }) else {
            throw SyntaxFailure(text: "unknown operation: use get, put or del")
        }
        do throws(UsageError) {
            guard case .run(_, var line) = try ArgumentParser(commands: entries, environment: [:]).parse(words) else {
                throw UsageError(name, "help is not available in transactions")
            }
            let allowed = (entries.first { $0.name == name }?.flags ?? []) + notations
            if let flag = line.flags.keys.sorted().first(where: { name in !allowed.contains { $0.name == name } }) {
                throw line.problem("--\(flag) is not supported in transactions")
            }
            if line.options.notation == .text { line.options.notation = options.notation }
            return try operation(line)
        } catch {
            throw SyntaxFailure(text: "\(error.command): \(error.problem)")
        }
    }

    private static let notations: [any FlagDescription] = [ClientOptions.hex, ClientOptions.base64]

    private static func operation(_ line: ParsedArguments) throws(UsageError) -> RequestOp {
        switch line.command {
        case "get": return RequestOp(request: .range(try GetCommand(line).request))
        case "del": return RequestOp(request: .deleteRange(try DeleteCommand(line).request))
        default:
            let put = try PutCommand(line)
            guard !put.readsInput else { throw line.problem("missing VALUE") }
            return RequestOp(request: .put(put.request))
        }
    }
}

/// Parses a comparison of a transaction script, such as `mod("config/region") = "42"`.
enum ScriptCondition {
    private static let form =
        #"invalid comparison: write value("KEY") = "VALUE", with value, version, create, mod or lease, and =, !=, < or >"#
    private static let relations: [String: Compare.CompareResult] = [
        "=": .equal, "!=": .notEqual, "<": .less, ">": .greater,
    ]

    static func parse(
        _ line: Substring, _ notation: ByteNotation
    ) throws(TransactionScript.SyntaxFailure) -> Compare {
        let target = line.prefix { $0 != "(" }.filter { $0 != " " && $0 != "\t" }
        // The key is quoted or contains no parenthesis.
        let words = try TransactionScript.words(line.dropFirst(line.prefix { $0 != "(" }.count + 1))
        guard words.count == 3, words[0].hasSuffix(")"), let relation = relations[words[1]]
        else { throw TransactionScript.SyntaxFailure(text: form) }
        guard let key = notation.read(String(words[0].dropLast())) else {
            throw TransactionScript.SyntaxFailure(text: "the key is not valid \(notation.rawValue)")
        }
        let (property, operand) = try operand(target, words[2], notation)
        return Compare(result: relation, target: property, key: key, operand: operand)
    }

    private static func operand(
        _ target: String, _ text: String, _ notation: ByteNotation
    ) throws(TransactionScript.SyntaxFailure) -> (Compare.CompareTarget, Compare.Operand) {
        switch target {
        case "value", "val":
            guard let bytes = notation.read(text) else {
                throw TransactionScript.SyntaxFailure(text: "the value is not valid \(notation.rawValue)")
            }
            return (.value, .value(bytes))
        case "version", "ver": return (.version, .version(try number(text)))
        case "create", "c": return (.create, .createRevision(try number(text)))
        case "mod", "m": return (.mod, .modRevision(try number(text)))
        case "lease":
            guard let lease = FlagValueType.leaseOrNone.read(text) else {
                throw TransactionScript.SyntaxFailure(
                    text: "\(text) is not a lease ID: use one such as 32695410dcc0ca06")
            }
            return (.lease, .lease(lease?.number ?? 0))
        default: throw TransactionScript.SyntaxFailure(text: form)
        }
    }

    private static func number(_ text: String) throws(TransactionScript.SyntaxFailure) -> Int64 {
        guard let number = Int64(text), number >= 0 else {
            throw TransactionScript.SyntaxFailure(text: "\(UsageError.quoted(text)) is not a number")
        }
        return number
    }
}
