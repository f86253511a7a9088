public import Bytes
package import MVCC

/// Reads the fields of a command. Any bytes result in a command or an error; their number limits time and memory.
@usableFromInline
package struct CommandReader {
    @usableFromInline
    package struct Malformed: Error {
        @inlinable
        package init() {}
    }

    @usableFromInline package var cursor: ByteCursor

    @inlinable
    package init(cursor: ByteCursor) {
        self.cursor = cursor
    }

    @inlinable @inline(__always)
    package mutating func byte() throws(Malformed) -> UInt8 {
        guard let byte = cursor.readBigEndian(UInt8.self) else { throw Malformed() }
        return byte
    }

    /// Reads a byte of flags, in which unknown bits must not be set.
    @inlinable
    package mutating func flags(_ known: UInt8) throws(Malformed) -> UInt8 {
        let flags = try byte()
        guard flags & ~known == 0 else { throw Malformed() }
        return flags
    }

    @inlinable
    package mutating func varint() throws(Malformed) -> UInt64 {
        guard let integer = cursor.readVarint() else { throw Malformed() }
        return integer
    }

    package mutating func signed() throws(Malformed) -> Int64 { Int64(bitPattern: try varint()) }

    package mutating func uint32() throws(Malformed) -> UInt32 {
        guard let integer = UInt32(exactly: try varint()) else { throw Malformed() }
        return integer
    }

    @inlinable
    package mutating func bigEndian<Integer: FixedWidthInteger>(_ type: Integer.Type) throws(Malformed) -> Integer {
        guard let integer = cursor.readBigEndian(type) else { throw Malformed() }
        return integer
    }

    package mutating func bytes() throws(Malformed) -> [UInt8] {
        guard let bytes = cursor.readLengthPrefixed() else { throw Malformed() }
        return bytes
    }

    package mutating func range() throws(Malformed) -> KeyRange { KeyRange(key: try bytes(), end: try bytes()) }
}

extension CommandReader {
    /// Lease 0 means that there is none; it is never granted.
    package mutating func lease() throws(Malformed) -> LeaseID {
        let lease = LeaseID(try bigEndian(Int64.self))
        guard lease != .none else { throw Malformed() }
        return lease
    }

    package mutating func timeToLive() throws(Malformed) -> TimeToLive {
        let milliseconds = try varint()
        guard milliseconds > 0, milliseconds <= TimeToLive.millisecondsMax else { throw Malformed() }
        return TimeToLive(milliseconds: milliseconds)
    }

    package mutating func leases() throws(Malformed) -> [LeaseID] {
        var leases: [LeaseID] = []
        for _ in 0..<(try count(atMost: LeaseLimits.renewalsMax)) { leases.append(LeaseID(try bigEndian(Int64.self))) }
        return leases
    }

    package mutating func expiry() throws(Malformed) -> LeaseExpiry {
        let term = try varint()
        var grants: [LeaseGrant] = []
        for _ in 0..<(try count(atMost: LeaseLimits.expiriesMax)) { grants.append(try grant()) }
        return LeaseExpiry(term: term, grants: grants)
    }

    package mutating func deferral() throws(Malformed) -> LeaseGracePeriod {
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

extension CommandReader {
    package mutating func revision(atLeast lowest: Revision) throws(Malformed) -> Revision {
        let number = try signed()
        guard (lowest.number...VersionedStore.revisionMax).contains(number) else { throw Malformed() }
        return Revision(number)
    }
}
