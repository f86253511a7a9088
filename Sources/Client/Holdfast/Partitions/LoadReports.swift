internal import Bytes
internal import EtcdAPI
internal import HoldfastAPI
internal import Synchronization

/// The latest loads that the work of one worker has reported, and the task that sends them.
final class LoadReports: Sendable {
    private struct State {
        var loads: [Int: PartitionLoadMessage] = [:]
        /// The epoch of each partition whose work runs.
        var epochs: [Int: Int64] = [:]
        var roundSeconds: UInt32 = 0
        var hasBegun = false
    }

    /// Keys with a smaller share of a partition's load do not help to choose a split point, because hashing spreads
    /// them evenly.
    private static let hashedFractionMin = 0.02
    /// The cluster ignores longer keys of a range, and the request stays small.
    private static let keyBytesMax = 1_024
    private static let requestBytesMax = 12 << 10

    private let state = Mutex(State())
    private let begin: @Sendable () -> Void

    /// - Parameter begin: called at the first report. It must start ``send(to:as:)``.
    init(begin: @escaping @Sendable () -> Void) { self.begin = begin }

    /// - Parameter epoch: nil when the work has ended.
    func own(_ partition: Int, epoch: Int64?) {
        state.withLock { state in
            invariant((state.epochs[partition] == nil) != (epoch == nil), "work begins and ends in turn")
            (state.epochs[partition], state.loads[partition]) = (epoch, nil)
        }
    }

    func follow(_ settings: PartitionSettingsMessage) { state.withLock { $0.roundSeconds = settings.roundSeconds } }

    func set(_ partition: Int, epoch: Int64, load: Double, keys: [Key: Double], isHashed: Bool) {
        var message = PartitionLoadMessage()
        (message.partition, message.epoch) = (UInt32(clamping: partition), epoch)
        message.loadMilli = PartitionLoadMessage.milli(load)
        let least = isHashed ? max(load * Self.hashedFractionMin, 0) : 0
        let hottest = keys.lazy.filter { $0.value > least && $0.key.bytes.count <= Self.keyBytesMax }
            .sorted { ($1.value, $0.key) < ($0.value, $1.key) }.prefix(PartitionLoadMessage.keysMax)
        message.keys = hottest.map(\.key.bytes)
        message.keyLoadsMilli = hottest.map { PartitionLoadMessage.milli($0.value) }
        let isFirst = state.withLock { state in
            guard state.epochs[partition] == epoch else { return false }
            state.loads[partition] = message
            defer { state.hasBegun = true }
            return !state.hasBegun
        }
        if isFirst { begin() }
    }

    /// Runs until the task is cancelled. A report that fails is not retried, because the next one replaces it.
    func send(to group: PartitionGroup, as member: Int64) async throws {
        var hasWarned = false
        // The other partitions report at about the same time as the first.
        try await HoldfastClock().sleep(for: .milliseconds(300))
        while true {
            for var request in requests {
                (request.group, request.member) = (group.name, member)
                do throws(HoldfastError) {
                    _ = try await group.client.read(.partitionsReport, request)
                } catch {
                    try Task.checkCancellation()
                    if !error.isPassing, !hasWarned {
                        group.client.configuration.log(.warning, "cannot report the load", ["error": error.message])
                        hasWarned = true
                    }
                    break
                }
            }
            let sent = HoldfastClock().now
            // An operator may shorten the round meanwhile.
            while case let left = sent + interval - HoldfastClock().now, left > interval / 10 {
                try await HoldfastClock().sleep(for: min(left, .seconds(10)).randomPart(atLeast: 0.9))
            }
        }
    }

    private var interval: Duration {
        state.withLock { $0.roundSeconds == 0 ? PartitionSettings.defaultRound : .seconds($0.roundSeconds) } / 3
    }

    private var requests: [ReportLoadsRequest] {
        var (requests, bytes) = ([ReportLoadsRequest](), Int.max)
        for load in state.withLock({ $0.loads }).values.sorted(by: { $0.partition < $1.partition }) {
            if bytes > Self.requestBytesMax {
                requests.append(ReportLoadsRequest())
                bytes = 0
            }
            requests[requests.count - 1].loads.append(load)
            bytes += load.keys.reduce(32) { $0 + $1.count + 12 }
        }
        return requests
    }
}

/// The loads that the workers of a group have reported, smoothed.
public struct PartitionLoads: Sendable {
    /// A key that alone has more than the mean load of a worker. No move or split helps with it.
    public struct HotKey: Hashable, Sendable {
        /// Up to its first 256 bytes.
        public var key: Key
        public var partition: Int
        public var load: Double
    }

    /// For each partition with a recent report.
    public var byPartition: [Int: Double]
    public var hotKeys: [HotKey]
}

extension PartitionGroup {
    /// Returns the loads of the partitions: see ``Partition/report(load:keys:)``.
    public func loads() async throws(HoldfastError) -> PartitionLoads {
        var request = PartitionsRequest()
        request.group = name
        let response: PartitionLoadsResponse = try await client.read(.partitionsLoads, request)
        let loads = zip(response.partitions, response.loadsMilli).map { (Int(clamping: $0), Double($1) / 1_000) }
        return PartitionLoads(
            byPartition: Dictionary(loads) { _, last in last },
            hotKeys: response.hot.map {
                .init(key: Key($0.keys.first ?? []), partition: Int($0.partition), load: Double($0.loadMilli) / 1_000)
            })
    }
}
