internal import Bytes

/// Named request IDs whose records were removed before their expiry. Each takes eight bytes here, until the last one has expired.
struct RemovedNames: Hashable, Sendable {
    static let countMax = 4_000_000

    /// In ascending order.
    private var hashes: [UInt64] = []
    private var lastExpiry: UInt64 = 0

    init() {}

    var count: Int { hashes.count }

    var memoryBytes: Int { 8 * hashes.count }

    func contains(_ text: [UInt8], expires: UInt64) -> Bool {
        guard expires <= lastExpiry else { return false }
        let wanted = Self.hash(text, expires)
        var (low, high) = (0, hashes.count)
        while low < high {
            let middle = (low + high) / 2
            if hashes[middle] < wanted { low = middle + 1 } else { high = middle }
        }
        return low < hashes.count && hashes[low] == wanted
    }

    mutating func add(_ names: [(text: [UInt8], expires: UInt64)]) {
        hashes = (hashes + names.map { Self.hash($0.text, $0.expires) }).sorted()
        lastExpiry = names.reduce(lastExpiry) { max($0, $1.expires) }
    }

    mutating func forget(dueBy time: UInt64) {
        if !hashes.isEmpty, lastExpiry <= time { self = RemovedNames() }
    }

    private static func hash(_ text: [UInt8], _ expires: UInt64) -> UInt64 {
        var hash = StableHash()
        ClientRequestID.named(text, expires: expires).add(to: &hash)
        return hash.value
    }

    func encode() -> [UInt8] {
        var bytes: [UInt8] = []
        for number in [lastExpiry] + hashes { bytes.appendBigEndian(number) }
        return bytes
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        lastExpiry = try reader.bigEndian(UInt64.self)
        repeat {
            let hash = try reader.bigEndian(UInt64.self)
            guard hash >= hashes.last ?? 0, hashes.count < Self.countMax else { throw CommandReader.Malformed() }
            hashes.append(hash)
        } while !reader.cursor.isAtEnd
    }
}
