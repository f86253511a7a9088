/// Formats sizes in bytes.
package enum ByteCount {
    private static let units = ["B", "kB", "MB", "GB", "TB"]

    package static func text(_ bytes: Int64) -> String {
        var (size, unit) = (Double(bytes), 0)
        while size >= 1_000, unit < units.count - 1 { (size, unit) = (size / 1_000, unit + 1) }
        return unit == 0 ? "\(bytes) B" : "\(DurationText.significant(size)) \(units[unit])"
    }

    /// The format of etcdctl: `20 kB`, `1.6 MB`.
    package static func humanized(_ bytes: Int64) -> String {
        var (size, unit) = (Double(bytes), 0)
        while size >= 1_000, unit < units.count - 1 { (size, unit) = (size / 1_000, unit + 1) }
        let tenths = (size * 10 + 0.5).rounded(.down) / 10
        return unit == 0 ? "\(bytes) B" : "\(DurationText.fixed(tenths, places: tenths < 10 ? 1 : 0)) \(units[unit])"
    }
}
