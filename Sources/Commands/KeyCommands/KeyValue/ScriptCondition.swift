internal import CommandCore
internal import EtcdAPI
internal import Holdfast

/// Parses a comparison of a transaction script, such as `mod("config/region") = "42"`.
enum ScriptCondition {
    private static let form =
        #"invalid comparison: write value("KEY") = "VALUE", with value, version, create, mod or lease, and =, !=, < or >"#
    private static let relations: [String: Compare.CompareResult] = [
        "=": .equal, "!=": .notEqual, "<": .less, ">": .greater,
    ]

    static func parse(
        _ line: ArraySlice<UInt8>, _ notation: ByteNotation
    ) throws(ScriptWords.Failure) -> Compare {
        let parts = line.split(separator: UInt8(ascii: "("), maxSplits: 1, omittingEmptySubsequences: false)
        guard parts.count == 2 else { throw ScriptWords.Failure(problem: form) }
        let target = String(decoding: parts[0].filter { !ScriptWords.isSpace($0) }, as: UTF8.self)
        // In comparisons etcdctl also reads the raw strings of Go.
        var words = ScriptWords(parts[1], quotes: "\"'`")
        guard let name = try words.next(before: ")"), let relation = try words.next().flatMap({ relations[$0] }),
            let text = try words.next(), try words.next() == nil
        else { throw ScriptWords.Failure(problem: form) }
        guard let key = notation.read(name) else {
            throw ScriptWords.Failure(problem: "the key is not valid \(notation.rawValue)")
        }
        let (property, operand) = try operand(target, text, notation)
        return Compare(result: relation, target: property, key: key, operand: operand)
    }

    private static func operand(
        _ target: String, _ text: String, _ notation: ByteNotation
    ) throws(ScriptWords.Failure) -> (Compare.CompareTarget, Compare.Operand) {
        switch target {
        case "value", "val":
            guard let bytes = notation.read(text) else {
                throw ScriptWords.Failure(problem: "the value is not valid \(notation.rawValue)")
            }
            return (.value, .value(bytes))
        case "version", "ver": return (.version, .version(try number(text)))
        case "create", "c": return (.create, .createRevision(try number(text)))
        case "mod", "m": return (.mod, .modRevision(try number(text)))
        case "lease":
            guard let lease = FlagValueType.leaseOrNone.read(text) else {
                throw ScriptWords.Failure(problem: "\(text) is not a lease ID: use one such as 32695410dcc0ca06")
            }
            return (.lease, .lease(lease?.number ?? 0))
        default: throw ScriptWords.Failure(problem: form)
        }
    }

    private static func number(_ text: String) throws(ScriptWords.Failure) -> Int64 {
        guard let number = Int64(text), number >= 0 else {
            throw ScriptWords.Failure(problem: "\(UsageError.quoted(text)) is not a number")
        }
        return number
    }
}
