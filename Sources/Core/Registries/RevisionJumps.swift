/// How far the revision jumps when a new history begins.
public enum RevisionJumps {
    /// By how much revisions and the generations of leases are raised where the time of day cannot be used: more than a cluster can have advanced after its backup.
    public static let restoreRaiseMin: Int64 = 1 << 40
    /// Revisions from this number on were derived from the time of day, which has exceeded it since 2005.
    package static let timedRevisionsMin: Int64 = 1 << 50
}
