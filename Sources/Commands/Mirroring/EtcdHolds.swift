internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import MVCC

/// The longest TTL of the locks, elections and queue items that a mirror has copied from etcd, which does not record that number.
struct EtcdHolds {
    private static let callsAtOnce = 64
    private static let knownMax = 100_000

    private(set) var longestMilliseconds: UInt64 = 0
    /// The leases whose TTL was read.
    private var known: Set<Int64> = []

    /// Reads the TTLs of the holds that still exist after these versions.
    mutating func note(_ versions: [StoredVersion], of source: HoldfastClient) async throws {
        var holds: [[UInt8]: Int64] = [:]
        for keyValue in versions.map(\.keyValue) {
            let isHold = CoordinationState.mayBeHold(inEtcd: keyValue)
            holds[keyValue.key] = isHold ? keyValue.lease.rawValue : nil
        }
        let leases = Set(holds.values).subtracting(known).sorted()
        for start in stride(from: 0, to: leases.count, by: Self.callsAtOnce) {
            let seconds = try await Self.longestSeconds(of: leases[start...].prefix(Self.callsAtOnce), at: source)
            longestMilliseconds = max(longestMilliseconds, min(seconds, TimeToLive.millisecondsMax / 1_000) * 1_000)
        }
        if known.count > Self.knownMax { known = [] }
        known.formUnion(leases)
    }

    /// A lease that has ended counts as 0.
    private static func longestSeconds(of leases: ArraySlice<Int64>, at source: HoldfastClient) async throws -> UInt64 {
        try await withThrowingTaskGroup(of: Int64.self) { calls in
            for id in leases {
                calls.addTask { try await source.ask(.leaseTimeToLive, LeaseTimeToLiveRequest(id: id)).grantedTTL }
            }
            return UInt64(try await calls.reduce(0) { max($0, $1) })
        }
    }
}
