internal import Bytes

/// Named request IDs whose records were removed before their expiry. Their hashes stay here until the last one has expired.
///
/// A retry may have another expiry than its first attempt. So an ID is hashed with the hour in which it expires, and a lookup tries each hour of the
/// next day. It has one hash with its user, and one without for when authentication is off.
/// Below ``OldFeature/removedNamesOfAnyExpiry`` it has one hash, with its exact expiry.
struct RemovedNames: Hashable, Sendable {
    static let countMax = 4_000_000
    private static let hourNanoseconds: UInt64 = 3_600_000_000_000

    /// In ascending order.
    private var hashes: [UInt64] = []
    private var lastExpiry: UInt64 = 0

    init() {}

    var count: Int { hashes.count }

    var memoryBytes: Int { 8 * hashes.count }

    func contains(_ text: [UInt8], of user: UserName, expires: UInt64, at time: UInt64) -> Bool {
        guard time < lastExpiry else { return false }
        if expires <= lastExpiry, contains(Self.hash(text, expires)) { return true }
        let owners: [UserName?] = user.isEmpty ? [nil] : [user, UserName("")]
        let end = time + min(lastExpiry - time, ClientRequestLimits.lifetimeNanoseconds)
        return (time / Self.hourNanoseconds...Self.lastHour(before: end)).contains { hour in
            owners.contains { contains(Self.hash(text, of: $0, hour: hour)) }
        }
    }

    private func contains(_ wanted: UInt64) -> Bool {
        var (low, high) = (0, hashes.count)
        while low < high {
            let middle = (low + high) / 2
            if hashes[middle] < wanted { low = middle + 1 } else { high = middle }
        }
        return low < hashes.count && hashes[low] == wanted
    }

    static func namesMax(ofAnyExpiry: Bool) -> Int { ofAnyExpiry ? countMax / 2 : countMax }

    func hasRoom(for names: Int, ofAnyExpiry: Bool) -> Bool { count + names * (ofAnyExpiry ? 2 : 1) <= Self.countMax }

    mutating func add(_ names: [(text: [UInt8], user: UserName, expires: UInt64)], ofAnyExpiry: Bool) {
        for (text, user, expires) in names {
            let hour = Self.lastHour(before: expires)
            hashes +=
                ofAnyExpiry ? [user, nil].map { Self.hash(text, of: $0, hour: hour) } : [Self.hash(text, expires)]
            lastExpiry = max(lastExpiry, expires)
        }
        hashes.sort()
    }

    mutating func forget(dueBy time: UInt64) {
        if !hashes.isEmpty, lastExpiry <= time { self = RemovedNames() }
    }

    private static func lastHour(before time: UInt64) -> UInt64 { (time - 1) / hourNanoseconds }

    private static func hash(_ text: [UInt8], of user: UserName?, hour: UInt64) -> UInt64 {
        var hash = StableHash()
        hash.add(text)
        hash.add(hour)
        hash.add(UInt64(user == nil ? 0 : 1))
        hash.add(user?.utf8 ?? [])
        return hash.value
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
