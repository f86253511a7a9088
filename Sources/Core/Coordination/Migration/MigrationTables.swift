internal import Bytes
public import MVCC

/// The leases, users and roles of the source. No watch reports their changes, so they are copied once, at the end.
public struct MigrationTables: Hashable, Sendable {
    public struct Lease: Hashable, Sendable {
        public var id: LeaseID
        public var timeToLive: TimeToLive

        public init(_ id: LeaseID, _ timeToLive: TimeToLive) {
            self.id = id
            self.timeToLive = timeToLive
        }
    }

    public var leases: [Lease]
    /// Nil if the source has no users and roles: the target then keeps its own.
    public var auth: AuthStore?

    /// The maximum encoded size: enough for the most users and roles, and two million leases.
    public static let bytesMax = 48 << 20

    public init(leases: [Lease], auth: AuthStore?) {
        self.leases = leases
        self.auth = auth
    }

    /// The format: count · ID (8 bytes) and TTL in milliseconds of each lease · users and roles as in a snapshot, if there are any.
    public func encode() -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendVarint(UInt64(leases.count))
        for lease in leases {
            bytes.appendBigEndian(lease.id.rawValue)
            bytes.appendVarint(lease.timeToLive.milliseconds)
        }
        return bytes + (auth?.encode() ?? [])
    }

    init?(decoding bytes: [UInt8]) {
        let tables: Self? = bytes.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            return (try? Self(&reader)).flatMap { reader.cursor.isAtEnd ? $0 : nil }
        }
        guard let tables else { return nil }
        self = tables
    }

    private init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        leases = []
        for _ in 0..<(try reader.varint()) { leases.append(Lease(try reader.lease(), try reader.timeToLive())) }
        auth = reader.cursor.isAtEnd ? nil : try AuthStore(&reader)
    }
}
