extension DurableLog {
    /// Whether a directory with these file names contains no log, so that a new one would be created in it.
    ///
    /// If the creation of a directory was interrupted, it contains the temporary identity file and at most the first segment.
    /// Nothing in it was ever acknowledged.
    public static func isUnused(_ names: [FileName]) -> Bool {
        guard !names.contains(.identity) else { return false }
        let isUnfinished = names.contains(.identityTemporary)
        let segments = names.filter { $0.segmentNumber != nil }
        return names.allSatisfy { $0.snapshotIdentity == nil }
            && (segments.isEmpty || (segments == [.segment(1)] && isUnfinished))
    }
}
