internal import Arguments

/// Which old revisions are compacted automatically.
public enum AutoCompactionMode: Hashable, Sendable {
    /// No retention is configured: history is kept for a day, and takes at most a quarter of the quota.
    case standard
    case off
    /// Deletes what is older than this time, in milliseconds.
    case periodic(Int64)
    /// Keeps this many revisions.
    case revision(Int64)

    /// Parses etcd's two flags; nil if the retention is invalid for the mode.
    init?(_ mode: String, retention: String) {
        let number = SettingsText.readInteger(retention)
        if retention.isEmpty || number == 0 {
            self = .off
        } else if mode == "revision" {
            guard let number, number > 0, number < 1 << 62 else { return nil }
            self = .revision(number)
        } else if let number {
            guard number > 0, number <= 1 << 30 else { return nil }
            self = .periodic(number * 3_600_000)
        } else {
            guard let nanoseconds = DurationText.nanoseconds(retention), nanoseconds >= 0 else { return nil }
            self = nanoseconds < 1_000_000 ? .off : .periodic(nanoseconds / 1_000_000)
        }
    }
}
