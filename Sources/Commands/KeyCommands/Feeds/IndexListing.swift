internal import Bytes
internal import CommandCore
internal import JSON

/// The output of the program of `feed verify`: in each line one JSON object with `key`, and `value` or `mod_revision`.
struct IndexListing: RangeSource {
    private static let pieceBytes = 256 << 10
    /// More than the base64 of any key and value that a cluster accepts.
    private static let lineBytesMax = 128 << 20

    /// Returns bytes from an offset on; none at the end.
    private let read: (_ offset: Int, _ countMax: Int) throws -> [UInt8]
    private var offset = 0
    private var unfinished: [UInt8] = []
    private var lines = 0

    init(read: @escaping (_ offset: Int, _ countMax: Int) throws -> [UInt8]) { self.read = read }

    /// A line with a revision may leave out the value.
    static func agrees(_ expected: RangeEntry, _ listed: RangeEntry) -> Bool {
        guard listed.modified != 0 else { return listed.value == expected.value }
        return listed.modified == expected.modified && (!listed.hasValue || listed.value == expected.value)
    }

    mutating func nextPage() throws -> [RangeEntry]? {
        let piece = try read(offset, Self.pieceBytes)
        offset += piece.count
        guard !piece.isEmpty || !unfinished.isEmpty else { return nil }
        guard let end = piece.isEmpty ? 0 : piece.lastIndex(of: UInt8(ascii: "\n")) else {
            unfinished += piece
            guard unfinished.count > Self.lineBytesMax else { return [] }
            throw CommandError("cannot compare: line \(lines + 1) of the program has more than 128 MiB")
        }
        let complete = unfinished + piece[..<end]
        unfinished = Array(piece.dropFirst(end + 1))
        return try complete.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).compactMap { line in
            lines += 1
            guard line.contains(where: { $0 > 0x20 }) else { return nil }
            if let entry = line.withUnsafeBytes({ try? Self.entry(in: $0) }) { return entry }
            throw CommandError(
                #"cannot compare: line \#(lines) of the program is not like {"key": "BASE64", "value": "BASE64"}"#)
        }
    }

    private static func entry(in line: UnsafeRawBufferPointer) throws(JSONError) -> RangeEntry? {
        var reader = JSONReader(line)
        var entry = RangeEntry(key: [], value: [])
        entry.hasValue = false
        try reader.beginObject()
        while let name = try reader.nextName() {
            switch name {
            case "key", "value":
                guard let bytes = Base64.standard.decode(try reader.readStringBytes()) else { return nil }
                if name == "key" { entry.key = bytes } else { (entry.value, entry.hasValue) = (bytes, true) }
            case "mod_revision":
                guard let number = try reader.readInteger()?.int64, number > 0 else { return nil }
                entry.modified = number
            default: try reader.skipValue()
            }
        }
        return reader.isAtEnd && !entry.key.isEmpty ? entry : nil
    }
}
