/// Maps times of a run to the x coordinates of a chart, in pixels.
struct TimeAxis: Hashable, Sendable {
    static let left = 72
    static let wide = 1_000
    /// The width of a chart on a phone.
    static let narrow = 304

    var right = wide

    /// Nanoseconds since the start of the run.
    var start: UInt64
    var end: UInt64

    init(_ start: UInt64, _ end: UInt64) { (self.start, self.end) = (start, max(end, start + 1)) }

    func x(_ time: UInt64) -> Int {
        let part = Double(min(max(time, start), end) - start) / Double(end - start)
        return Self.left + Int((part * Double(right - Self.left)).rounded())
    }

    /// Round times, as many as have room.
    var ticks: [UInt64] {
        let step = Self.roundStep(Double(end - start) / Double(right == Self.wide ? 10 : 4))
        var ticks: [UInt64] = []
        var tick = (Double(start) / step).rounded(.up) * step
        while tick <= Double(end) {
            ticks.append(UInt64(tick))
            tick += step
        }
        return ticks
    }

    /// Returns the smallest of 1, 2, 5, 10, 20, … that is not below `wanted`.
    static func roundStep(_ wanted: Double) -> Double {
        var power = 1.0
        while power * 10 <= wanted { power *= 10 }
        return [1, 2, 5, 10].lazy.map { $0 * power }.first { $0 >= wanted } ?? power * 10
    }
}
