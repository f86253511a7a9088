internal import Bytes
internal import CommandCore
internal import Coordination
internal import JSON
internal import LinuxSystem

/// The file of `export`: one JSON object in each line, with the keys in ascending order.
///
///     {"holdfast_export":1,"prefix":"config/","revision":12,"cursor":"9c1e07a2-18c6e1f3a0b4d2e5-12"}
///     {"key":"config/region","value":"eu"}
///     {"key":"config/seed","value_base64":"/wA="}
///     {"keys":2}
///
/// Bytes that are not UTF-8 are in a member whose name ends with `_base64`. The last line shows that the file is complete.
///
/// A *plan* has only the keys that a run is going to write, with what it has seen of each. A key without `value` is to be deleted, and one
/// without `old` was missing.
///
///     {"holdfast_plan":1,"prefix":"config/","revision":57,"cursor":"9c1e07a2-18c6e1f3a0b4d2e5-57"}
///     {"key":"config/region","value":"eu","old":"us","modified":55}
///     {"keys":1}
enum ExportFormat {
    fileprivate static let version: Int64 = 1

    enum Kind: String, CaseIterable {
        case export = "holdfast_export"
        case plan = "holdfast_plan"
    }

    /// - Parameter cursor: names the history to which the revision belongs.
    static func firstLine(of kind: Kind = .export, prefix: [UInt8], revision: Int64, cursor: String? = nil) -> [UInt8] {
        line(
            [(kind.rawValue, .number(version)), member("prefix", prefix), ("revision", .number(revision))]
                + (cursor.map { [member("cursor", Array($0.utf8))] } ?? []))
    }

    static func line(planning difference: RangeDifference) -> [UInt8] {
        let value = difference.expected.map { [member("value", $0.value)] } ?? []
        let old = difference.actual.map { [member("old", $0.value), ("modified", .number($0.modified))] } ?? []
        return line([member("key", difference.key)] + value + old)
    }

    static func line(_ entry: RangeEntry) -> [UInt8] { line([member("key", entry.key), member("value", entry.value)]) }

    static func lastLine(keys: Int) -> [UInt8] { line([("keys", .number(keys))]) }

    private static func member(_ name: String, _ bytes: [UInt8]) -> (name: String, value: JSONValue) {
        String(validating: bytes, as: UTF8.self).map { (name, .text($0)) } ?? ("\(name)_base64", .bytes(bytes))
    }

    private static func line(_ members: [(name: String, value: JSONValue)]) -> [UInt8] {
        VisibleText.withoutDirections(JSONValue.object(members).encoded) + [UInt8(ascii: "\n")]
    }
}

/// Reads the format of ``ExportFormat`` in pieces of any size.
package struct ExportParser {
    package struct ParseError: Error, Hashable {
        var line: Int
        var text: String
    }

    /// A byte of the largest request takes at most six in JSON.
    private static let lineBytesMax = 6 * Console.requestBytesMax

    /// Which side of a plan it returns. An export has only the expected one.
    private let side: RangeComparison.Side
    /// The revision that a plan has seen; nil for an export.
    private(set) var seen: Int64?
    /// The cursor of the cluster that the file comes from; nil if it has none.
    private(set) var cursor: String?
    /// Nil before the first line is complete.
    private(set) var scope: PrefixScope?
    package private(set) var keys = 0
    private var lastKey: [UInt8] = []
    private var hasEnded = false
    private var lineNumber = 1
    /// The beginning of the next line.
    private var rest: [UInt8] = []

    package init(side: RangeComparison.Side = .expected) { self.side = side }

    /// Returns the keys of the lines that are complete now.
    package mutating func add(_ bytes: [UInt8]) throws(ParseError) -> [RangeEntry] {
        var (entries, bytes) = ([RangeEntry](), bytes[...])
        while let end = bytes.firstIndex(of: UInt8(ascii: "\n")) {
            if let entry = try read(rest + bytes[..<end]) { entries.append(entry) }
            (rest, bytes, lineNumber) = ([], bytes[(end + 1)...], lineNumber + 1)
        }
        rest += bytes
        guard rest.count <= Self.lineBytesMax else { throw error("it is longer than any key and value can be") }
        return entries
    }

    /// Call it at the end of the file.
    package mutating func finish() throws(ParseError) {
        if hasEnded || rest.last(where: { $0 > 0x20 }) == UInt8(ascii: "}") { _ = try read(rest) }
        guard hasEnded else {
            throw error("the file is incomplete: its last line, with the number of keys, is missing")
        }
    }

    private func error(_ text: String) -> ParseError { ParseError(line: lineNumber, text: text) }

    private mutating func read(_ line: [UInt8]) throws(ParseError) -> RangeEntry? {
        let line = lineNumber == 1 ? FileText.unmarked(line[...]) : line[...]
        guard line.contains(where: { $0 > 0x20 }) else { return nil }
        guard !hasEnded else { throw error("it follows the last line, which has the number of keys") }
        let members = line.withUnsafeBytes { try? Members($0) }
        guard let scope else {
            let kind = ExportFormat.Kind.allCases.first { members?.numbers[$0.rawValue] == ExportFormat.version }
            guard let members, let kind, let scope = members.bytes["prefix"].flatMap({ PrefixScope($0) }) else {
                throw error("this is not a file of `holdfast export` in UTF-8, or it is from a later release")
            }
            (self.scope, seen) = (scope, kind == .plan ? members.numbers["revision"] ?? 0 : nil)
            cursor = members.bytes["cursor"].flatMap { Cursor(String(decoding: $0, as: UTF8.self))?.text }
            return nil
        }
        if let members, members.count == 1, let count = members.numbers["keys"] {
            guard count == keys else { throw error("it counts \(count) keys, and the file has \(keys)") }
            hasEnded = true
            return nil
        }
        guard let members, let key = members.bytes["key"], seen == nil ? members.isOfExport : members.isOfPlan else {
            throw error("it is not a JSON object with a key and a value")
        }
        guard scope.contains(key) else { throw error("its key does not belong to the prefix of the file") }
        guard lastKey.lexicographicallyPrecedes(key) else {
            throw error("its key is not greater than the one before it")
        }
        (lastKey, keys) = (key, keys + 1)
        guard side == .actual else { return members.bytes["value"].map { RangeEntry(key: key, value: $0) } }
        return members.bytes["old"].map { RangeEntry(key: key, value: $0, modified: members.numbers["modified"] ?? 0) }
    }
}

/// The members of one line.
private struct Members {
    private struct Invalid: Error {}

    var bytes: [String: [UInt8]] = [:]
    var numbers: [String: Int64] = [:]
    var count = 0

    var isOfExport: Bool { count == 2 && bytes["value"] != nil }

    var isOfPlan: Bool {
        bytes["old"] == nil ? isOfExport : numbers["modified"] ?? 0 > 0 && count == (bytes["value"] == nil ? 3 : 4)
    }

    init(_ line: UnsafeRawBufferPointer) throws {
        var reader = JSONReader(line)
        try reader.beginObject()
        while let name = try reader.nextName() {
            count += 1
            guard count <= 8 else { throw Invalid() }
            if try reader.peek() != .string {
                guard let number = try reader.readInteger()?.int64, number >= 0 else { throw Invalid() }
                numbers[name] = number
            } else if name.hasSuffix("_base64") {
                guard let decoded = Base64.standard.decode(try reader.readStringBytes()) else { throw Invalid() }
                bytes[String(name.dropLast("_base64".count))] = decoded
            } else {
                bytes[name] = try reader.readStringBytes()
            }
        }
        guard reader.isAtEnd else { throw Invalid() }
    }
}
