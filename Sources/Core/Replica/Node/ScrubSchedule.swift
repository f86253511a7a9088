/// Spreads the scrub of all stored data evenly over the configured time.
struct ScrubSchedule: Sendable {
    private(set) var nextTick: UInt64 = 0
    private(set) var isUnderWay = false
    /// Bytes that were read since the start of the member.
    private(set) var bytesRead: UInt64 = 0
    private var began: UInt64 = 0
    private var ticksPerPiece: UInt64 = 1

    /// Starts a round. The first piece is not due at once, because a start has just read everything.
    mutating func beginRound(at tick: UInt64, pieces: UInt64, within ticks: UInt64) {
        isUnderWay = true
        began = tick
        ticksPerPiece = max(1, ticks / pieces)
        nextTick = tick + ticksPerPiece
    }

    mutating func readPiece(at tick: UInt64) { nextTick = tick + ticksPerPiece }

    mutating func recordRead(bytes: Int) { bytesRead += UInt64(bytes) }

    /// Ends a round. The next one starts when the configured time is over.
    mutating func endRound(after ticks: UInt64) {
        isUnderWay = false
        nextTick = max(nextTick, began + ticks)
    }
}
