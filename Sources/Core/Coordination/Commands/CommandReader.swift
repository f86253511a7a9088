internal import Bytes
internal import MVCC

/// Reads the fields of a command. Any bytes result in a command or an error; their number limits time and memory.
struct CommandReader {
    struct Malformed: Error {}

    var cursor: ByteCursor

    @inline(__always)
    mutating func byte() throws(Malformed) -> UInt8 {
        guard let byte = cursor.readBigEndian(UInt8.self) else { throw Malformed() }
        return byte
    }

    /// Reads a byte of flags, in which unknown bits must not be set.
    mutating func flags(_ known: UInt8) throws(Malformed) -> UInt8 {
        let flags = try byte()
        guard flags & ~known == 0 else { throw Malformed() }
        return flags
    }

    mutating func varint() throws(Malformed) -> UInt64 {
        guard let integer = cursor.readVarint() else { throw Malformed() }
        return integer
    }

    mutating func signed() throws(Malformed) -> Int64 { Int64(bitPattern: try varint()) }

    mutating func uint32() throws(Malformed) -> UInt32 {
        guard let integer = UInt32(exactly: try varint()) else { throw Malformed() }
        return integer
    }

    mutating func bigEndian<Integer: FixedWidthInteger>(_ type: Integer.Type) throws(Malformed) -> Integer {
        guard let integer = cursor.readBigEndian(type) else { throw Malformed() }
        return integer
    }

    mutating func bytes() throws(Malformed) -> [UInt8] {
        guard let bytes = cursor.readLengthPrefixed() else { throw Malformed() }
        return bytes
    }

    mutating func text() throws(Malformed) -> String {
        guard let bytes = cursor.readLengthPrefixed(bytesMax: MemberAttributes.textBytesMax),
            let text = String(validating: bytes, as: UTF8.self)
        else { throw Malformed() }
        return text
    }

    mutating func range() throws(Malformed) -> KeyRange { KeyRange(key: try bytes(), end: try bytes()) }

    mutating func checkpointValues() throws(Malformed) -> [CheckpointResult.Value] {
        let count = try varint()
        guard count <= UInt64(CheckpointResult.valuesMax) else { throw Malformed() }
        var values: [CheckpointResult.Value] = []
        for _ in 0..<count {
            values.append(.init(member: try bigEndian(UInt64.self), hash: try bigEndian(UInt64.self)))
        }
        return values
    }

    mutating func alarm() throws(Malformed) -> Alarm {
        let member = try bigEndian(UInt64.self)
        guard let kind = Alarm.Kind(rawValue: try byte()) else { throw Malformed() }
        return Alarm(member: member, kind: kind)
    }

    mutating func pledge() throws(Malformed) -> VotePledge {
        VotePledge(member: try bigEndian(UInt64.self), nanoseconds: try varint())
    }

    mutating func attributes() throws(Malformed) -> MemberAttributes {
        let (id, incarnation, level) = (try bigEndian(UInt64.self), try incarnation(), try uint32())
        let (name, version) = (try text(), try text())
        let count = try varint()
        guard count <= UInt64(MemberAttributes.clientURLsMax) else { throw Malformed() }
        var urls: [String] = []
        for _ in 0..<count { urls.append(try text()) }
        return MemberAttributes(
            id: id, incarnation: incarnation, name: name, clientURLs: urls, featureLevel: level, version: version)
    }

    private mutating func incarnation() throws(Malformed) -> MemberIncarnation {
        MemberIncarnation(
            storeID: try bigEndian(UInt64.self), number: try bigEndian(UInt64.self),
            nonce: try bigEndian(UInt64.self))
    }
}

extension CommandReader {
    /// Lease 0 means that there is none; it is never granted.
    mutating func lease() throws(Malformed) -> LeaseID {
        let lease = LeaseID(try bigEndian(Int64.self))
        guard lease != .none else { throw Malformed() }
        return lease
    }

    mutating func timeToLive() throws(Malformed) -> TimeToLive {
        let milliseconds = try varint()
        guard milliseconds > 0, milliseconds <= TimeToLive.millisecondsMax else { throw Malformed() }
        return TimeToLive(milliseconds: milliseconds)
    }

    mutating func leases() throws(Malformed) -> [LeaseID] {
        var leases: [LeaseID] = []
        for _ in 0..<(try count(atMost: LeaseLimits.renewalsMax)) { leases.append(LeaseID(try bigEndian(Int64.self))) }
        return leases
    }

    mutating func expiry() throws(Malformed) -> LeaseExpiry {
        let term = try varint()
        var grants: [LeaseGrant] = []
        for _ in 0..<(try count(atMost: LeaseLimits.expiriesMax)) { grants.append(try grant()) }
        return LeaseExpiry(term: term, grants: grants)
    }

    mutating func deferral() throws(Malformed) -> LeaseGracePeriod {
        var deferral = LeaseGracePeriod(term: try varint())
        for _ in 0..<(try count(atMost: LeaseLimits.expiriesMax)) {
            let grant = try grant()
            deferral.leases.append(LeaseGracePeriod.Deferred(grant: grant, deadline: try bigEndian(UInt64.self)))
        }
        return deferral
    }

    private mutating func grant() throws(Malformed) -> LeaseGrant {
        LeaseGrant(try lease(), generation: try varint())
    }

    private mutating func count(atMost most: Int) throws(Malformed) -> Int {
        let count = try varint()
        guard count <= UInt64(most) else { throw Malformed() }
        return Int(count)
    }
}
