/// The expiry of a request ID that the application has chosen, for clusters below feature level 7.
///
/// Such a cluster rejects an ID that is sent again with another expiry, and a program that has restarted knows only the
/// name. So expiries are multiples of six hours of cluster time. A request uses the third multiple from now. If that is
/// rejected, the first attempt has used one of the two before.
public enum NamedRequestExpiry {
    public static let stepMilliseconds: UInt64 = 6 * 3_600_000

    /// The expiries to try at this cluster time, in order. The first one is 12 to 18 hours ahead.
    public static func candidates(atMilliseconds now: UInt64) -> [UInt64] {
        let step = min(now, .max / 2) / stepMilliseconds
        return [3, 2, 1].map { (step + $0) * stepMilliseconds }
    }
}
