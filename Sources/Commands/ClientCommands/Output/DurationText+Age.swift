extension DurationText {
    static func age(of unixSeconds: UInt64, at now: UInt64) -> String {
        DurationText.go(.seconds(min(now - min(unixSeconds, now), UInt64(UInt32.max))))
    }
}
