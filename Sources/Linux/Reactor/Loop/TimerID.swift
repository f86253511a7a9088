/// Identifies a timer. Cancelling a timer that has run or was cancelled does nothing.
public struct TimerID: Hashable, Sendable {
    let slot: UInt32
    let generation: UInt32
}
