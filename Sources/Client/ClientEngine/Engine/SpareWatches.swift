internal import Synchronization

/// The watches of a client whose readers can poll instead, such as a holder's watch on its lock.
///
/// If a quota rejects a watch that the client needs, these are closed to make room for it.
package final class SpareWatches: Sendable {
    package typealias End = @Sendable (HoldfastError) -> Void

    private struct State {
        var open: [UInt64: End] = [:]
        var lastNumber: UInt64 = 0
        var rejection: (error: HoldfastError, time: HoldfastClock.Instant)?
    }

    /// Longer than the pause after which a rejected reader tries again.
    private static let pollingTime = Duration.seconds(10)

    private let state = Mutex(State())

    /// Returns a number for ``remove(_:)``. Fails with the error of the quota if that has rejected a watch recently.
    package func add(_ end: @escaping End) throws(HoldfastError) -> UInt64 {
        let added: Result<UInt64, HoldfastError> = state.withLock { state in
            if let rejection = state.rejection, HoldfastClock().now < rejection.time + Self.pollingTime {
                return .failure(rejection.error)
            }
            state.lastNumber += 1
            state.open[state.lastNumber] = end
            return .success(state.lastNumber)
        }
        return try added.get()
    }

    package func remove(_ number: UInt64) { state.withLock { $0.open[number] = nil } }

    /// Ends all spare watches with the quota's error.
    package func close(after error: HoldfastError) {
        let open = state.withLock { state in
            state.rejection = (error, HoldfastClock().now)
            return state.open
        }
        for (_, end) in open.sorted(by: { $0.key < $1.key }) { end(error) }
    }
}
