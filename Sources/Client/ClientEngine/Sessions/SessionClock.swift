internal import Bytes
package import Synchronization

/// The time until which a session is certainly valid, whatever happens to the network or to this process.
///
/// It uses a clock that continues while the machine is suspended. Only a response from the cluster extends the time.
///
/// A session that was seen as lost stays lost, because the code that saw the loss has abandoned its releases. Its lease
/// may get a new session: see ``LeaseState``.
package final class SessionClock: Sendable {
    private struct Loss {
        var reason: HoldfastError?
        /// Why the cluster has rejected a renewal since the last one that succeeded.
        var rejection: String?
        var waiting: [Int: CheckedContinuation<HoldfastError?, Never>] = [:]
    }

    private let time: SessionTime
    /// 0 before the session has begun, and once it is lost or has ended.
    private let end = Atomic<UInt64>(0)
    private let loss = Mutex(Loss())
    private let lastWaiter = Atomic(0)

    package init(_ time: SessionTime) { self.time = time }

    package var isAlive: Bool { remaining > .zero }

    /// Throws unless the session is valid. After a pause of the process, this detects the loss before it is reported.
    package func check() throws(HoldfastError) {
        guard !isAlive else { return }
        throw loss.withLock { $0.reason }
            ?? HoldfastError(
                .sessionExpired, .unknown,
                "the lease may have expired: this process was paused, or had no response from the cluster in time",
                cause: .unconfirmedLease)
    }

    /// How long the session stays valid if no further renewal succeeds.
    package var remaining: Duration {
        while true {
            let (known, now) = (end.load(ordering: .acquiring), time.now)
            if known > now { return .nanoseconds(Int64(clamping: known - now)) }
            if end.compareExchange(expected: known, desired: 0, ordering: .acquiringAndReleasing).exchanged {
                return .zero
            }
        }
    }

    package var rejection: String? { loss.withLock { $0.rejection } }

    func noteRejection(_ reason: String?) { loss.withLock { $0.rejection = reason } }

    /// The lease lasts at least for its TTL from the time at which the request was sent.
    ///
    /// A twentieth is subtracted, because clocks differ in speed and stopping takes time.
    private static func end(sentAt: UInt64, _ timeToLive: Duration) -> UInt64 {
        let (seconds, attoseconds) = timeToLive.components
        let nanoseconds = UInt64(clamping: seconds) * 1_000_000_000 + UInt64(clamping: attoseconds / 1_000_000_000)
        return sentAt + nanoseconds - nanoseconds / 20
    }

    /// Records a grant or a renewal before any code has the session.
    package func begin(sentAt: UInt64, timeToLive: Duration) {
        invariant(loss.withLock { $0.reason == nil }, "a session that has ended does not begin again")
        end.store(Self.end(sentAt: sentAt, timeToLive), ordering: .releasing)
    }

    /// Records a successful renewal.
    func renewed(sentAt: UInt64, timeToLive: Duration) {
        let new = Self.end(sentAt: sentAt, timeToLive)
        var known = end.load(ordering: .relaxed)
        while known != 0, new > known {
            let (exchanged, original) = end.compareExchange(
                expected: known, desired: new, ordering: .acquiringAndReleasing)
            if exchanged { return }
            known = original
        }
    }

    /// Whether the session's locks keep their delay although they are released.
    package let keepsLockDelay = Atomic(false)

    /// Ends the session. The first reason counts.
    func stop(_ reason: HoldfastError) {
        end.store(0, ordering: .releasing)
        let (waiting, reason) = loss.withLock { loss in
            loss.reason = loss.reason ?? reason
            defer { loss.waiting = [:] }
            return (loss.waiting, loss.reason)
        }
        for (_, waiter) in waiting.sorted(by: { $0.key < $1.key }) { waiter.resume(returning: reason) }
    }

    /// Waits until the session is lost or has ended, and returns the reason; nil if the task is cancelled.
    package func waitForLoss() async -> HoldfastError? {
        let waiter = lastWaiter.add(1, ordering: .relaxed).newValue
        return await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                let (isOver, reason) = loss.withLock { loss in
                    let isOver = loss.reason != nil || Task.isCancelled
                    invariant(loss.reason == nil || loss.waiting.isEmpty, "no task waits for a loss that has happened")
                    if !isOver { loss.waiting[waiter] = continuation }
                    return (isOver, loss.reason)
                }
                if isOver { continuation.resume(returning: reason) }
            }
        } onCancel: {
            loss.withLock { $0.waiting.removeValue(forKey: waiter) }?.resume(returning: nil)
        }
    }
}
