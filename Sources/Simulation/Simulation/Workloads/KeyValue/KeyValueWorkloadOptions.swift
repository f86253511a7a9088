internal import Determinism

/// What clients request, and how often.
struct KeyValueWorkloadOptions {
    /// Average time between two requests of a client, in nanoseconds.
    var paceNanoseconds: UInt64 = 40_000_000
    /// Maximum number of pending requests of a client.
    var pendingMax = 2
    var keys = 5
    /// Maximum size of a value in bytes.
    var valueBytesMax = 64
    /// Request timeout of a client, in nanoseconds.
    var timeoutNanoseconds: UInt64 = 1_000_000_000
    /// Number of requests of each kind in a thousand; the rest are reads of one key.
    var puts: UInt64 = 300
    var deletes: UInt64 = 60
    var swaps: UInt64 = 150
    var pairs: UInt64 = 40
    var lists: UInt64 = 60
    var localReads: UInt64 = 60
    var oldReads: UInt64 = 30
    var compactions: UInt64 = 6

    /// The next request of a client.
    func request(of client: SimulatedClient, number: Int, _ random: inout SplitMix64) -> ClientRequest {
        let slot = random.draw(below: keys)
        let key = KeyValueWorkload.key(slot)
        var dice = random.draw(below: 1_000 as UInt64)
        func isIn(_ share: UInt64) -> Bool {
            defer { dice = dice >= share ? dice - share : .max }
            return dice < share
        }
        if isIn(puts) {
            return .put(
                key: key, value: KeyValueWorkload.value(of: number, bytes: random.draw(below: valueBytesMax + 1)))
        }
        if isIn(swaps) {
            let value = KeyValueWorkload.value(of: number, bytes: random.draw(below: valueBytesMax + 1))
            return .swap(key: key, expected: client.seen[slot], value: value)
        }
        if isIn(deletes) {
            return random.draw(below: 20 as UInt64) == 0 ? .deletePrefix(KeyValueWorkload.prefix) : .delete(key: key)
        }
        if isIn(pairs) {
            let other = KeyValueWorkload.key((slot + 1) % keys)
            guard other != key else { return .get(key: key) }
            return .putBoth(
                key, other, expected: client.seen[slot], value: KeyValueWorkload.value(of: number, bytes: 8))
        }
        if isIn(lists) { return .list(prefix: KeyValueWorkload.prefix) }
        if isIn(localReads) {
            return random.draw(below: 3 as UInt64) == 0
                ? .localList(prefix: KeyValueWorkload.prefix) : .localGet(key: key)
        }
        if isIn(oldReads) {
            let back = Int64(random.draw(below: 30 as UInt64))
            return .getAt(key: key, revision: max(1, client.revision - back))
        }
        if isIn(compactions) {
            return .compact(revision: max(1, client.revision - Int64(random.draw(below: 50 as UInt64))))
        }
        return .get(key: key)
    }
}

/// Keys and values.
extension KeyValueWorkload {
    static let prefix: [UInt8] = Array("k".utf8)

    static func key(_ number: Int) -> [UInt8] { prefix + Array(String(number).utf8) }

    /// Each request writes a unique value, which begins with the request's number.
    static func value(of operation: Int, bytes: Int) -> [UInt8] {
        let number = UInt64(operation) + 1
        var value = (0..<8).map { UInt8(truncatingIfNeeded: number >> (56 - 8 * UInt64($0))) }
        if bytes > 8 { value += [UInt8](repeating: 0x61, count: bytes - 8) }
        return value
    }
}
