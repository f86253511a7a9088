extension DurationText {
    package static func age(of unixSeconds: UInt64, at now: UInt64) -> String {
        DurationText.go(.seconds(min(now - min(unixSeconds, now), UInt64(UInt32.max))))
    }
}

extension UInt64 {
    /// Milliseconds, rounded up: `3 s`.
    package var asSeconds: String { "\((self + 999) / 1_000) s" }
}
