/// Limits the streams that are reset, against rapid reset (CVE-2023-44487) and against clients that make the server send resets
/// (CVE-2025-8671, CVE-2019-9514).
///
/// Correct clients cancel calls too, so their resets are only slowed down: each takes a share of a second, and the connection is not read
/// while more than a second is taken in advance. Stream errors are counted per time window, and end the connection.
struct ResetAccount {
    private static let second: UInt64 = 1_000_000_000

    /// The time until which the peer's resets so far use up the allowed rate.
    private var busyUntil: UInt64 = 0
    private var windowStart: UInt64
    private var errors = 0

    init(now: UInt64) { windowStart = now }

    /// Counts a reset by the peer. A pause lasts a second at most, so that no timeout of the connection expires in it.
    mutating func countReset(now: UInt64, _ limits: Limits) {
        let cost = Self.second / UInt64(max(1, limits.resetsPerSecond))
        busyUntil = min(max(busyUntil, now) &+ cost, now &+ 2 &* Self.second)
    }

    /// Whether the connection must not be read.
    @inline(__always)
    func isOverdrawn(now: UInt64) -> Bool { busyUntil > now &+ Self.second }

    /// Counts a stream error, after which this side resets the stream; returns true if it exceeds the limit.
    mutating func countStreamError(now: UInt64, _ limits: Limits) -> Bool {
        if hasWindowEnded(now, limits) { (windowStart, errors) = (now, 0) }
        errors &+= 1
        return errors > limits.streamErrorsMax
    }

    /// The used part of the limits, in percent; of the two, the one closer to its maximum.
    func percentUsed(now: UInt64, _ limits: Limits) -> Int {
        let ofResets = Int((max(busyUntil, now) &- now) &* 100 / Self.second)
        let ofErrors = hasWindowEnded(now, limits) ? 0 : errors &* 100 / max(1, limits.streamErrorsMax)
        return min(100, max(ofResets, ofErrors))
    }

    private func hasWindowEnded(_ now: UInt64, _ limits: Limits) -> Bool {
        now > windowStart && now &- windowStart >= limits.abuseWindowNanoseconds
    }
}
