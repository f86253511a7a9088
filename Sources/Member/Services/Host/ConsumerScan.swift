public import Coordination
internal import MVCC
internal import Reactor
internal import Replica

/// Finds the consumers for `/metrics`. Each request reads a part of them, and the most urgent are kept, so many consumers hide none that needs help.
struct ConsumerScan {
    static let reportedMax = 1_000
    private static let stepsMax = 2_000

    /// Those of the last complete pass.
    private var last: [ConsumerLag]?
    private var current: [ConsumerLag] = []
    private var next = Topic.all.key

    mutating func advance(on view: StoreView, at time: UInt64, steps: Int = stepsMax) -> [ConsumerLag] {
        let page = ConsumerLag.page(from: next, steps: steps, in: view, at: time)
        // Consumers that were abandoned long ago must not displace those that can still be saved.
        func urgency(_ lag: ConsumerLag) -> (Int, Int) {
            (lag.isOvertaken ? 50 : min(lag.retentionPercent, 100), lag.messages)
        }
        current = Array((current + page.lags).sorted { urgency($0) > urgency($1) }.prefix(Self.reportedMax))
        next = page.next ?? Topic.all.key
        if page.next == nil { (last, current) = (current, []) }
        return last ?? current
    }
}

extension ServiceHost {
    public func consumerLags() -> [ConsumerLag] {
        consumers.advance(on: node.state.storedView, at: node.clusterTime(at: loop.now))
    }
}
