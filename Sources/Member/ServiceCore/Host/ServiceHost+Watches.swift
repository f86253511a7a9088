internal import Coordination
public import MVCC
internal import Replica

/// Watchers, as far as they concern more than ``WatchService``.
extension ServiceHost {
    /// Reports the first revision that watchers have not received, so that the store keeps it.
    func updateWatchedRevision() { node.watchedFrom = services.watch.watchers.watchedFrom }

    public var watchers: WatchStreams { services.watch.watchers }

    /// For the simulation: false at the end of each turn, unless watchers wait for a later revision than the next one.
    package var areWatchersAhead: Bool { watchers.watchedFrom.map { $0 > node.state.revision.next } ?? false }

    public var watchMetrics: WatchMetrics { services.watch.writer.metrics }

    /// Sends progress notifications to idle watchers that have requested them.
    public func sendWatchProgress() { services.watch.reportProgressOfIdle() }

    /// The client has read enough of its responses, so the stream may read old revisions again.
    public func resumeHistory(_ call: Call) { services.watch.mayReadHistory(call) }
}
