/// How many leases one entry can name. An entry with more is malformed, and no member creates one.
public enum LeaseLimits {
    /// A member with more renewals creates several entries.
    public static let renewalsMax = 4_096
    /// A leader that finds more due leases creates several entries, one after the other.
    public static let expiriesMax = 1_000
    /// The keys of the leases that one entry ends together. A lease with more ends alone.
    public static let expiredKeysMax = 4_096
}
