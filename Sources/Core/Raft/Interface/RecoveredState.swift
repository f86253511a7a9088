/// The verified state from a member's disk at startup.
public struct RecoveredState: Sendable {
    /// Why the state from the disk is not a valid log. A member with such a log must not take part in the cluster.
    public enum Fault: Error, Hashable, Sendable {
        case entriesAreNotContiguous
        case termsFall
        case clusterTimeGoesBack
        case termAboveHardState
        case configurationIsMalformed(at: LogIndex)
    }

    public let hardState: HardState
    /// The snapshot that the entries follow, or ``SnapshotMetadata/bootstrap(_:)``.
    public let base: SnapshotMetadata
    /// All log entries after `base`.
    public let entries: [Entry]
    let configurations: ConfigurationHistory

    public init(hardState: HardState, base: SnapshotMetadata, entries: [Entry]) throws(Fault) {
        var configurations = ConfigurationHistory(base: base.index, configuration: base.configuration)
        guard base.configuration.isWellFormed else { throw .configurationIsMalformed(at: base.index) }
        var previous = LogPosition(index: base.index, term: base.term, stamp: base.stamp)
        for entry in entries {
            guard entry.index == previous.index.next else { throw .entriesAreNotContiguous }
            guard entry.term >= previous.term else { throw .termsFall }
            guard entry.stamp >= previous.stamp else { throw .clusterTimeGoesBack }
            if entry.kind == .configuration {
                guard let decoded = ConfigurationEntry(decoding: entry.payload) else {
                    throw .configurationIsMalformed(at: entry.index)
                }
                configurations.append(decoded.configuration, at: entry.index)
            }
            previous = LogPosition(index: entry.index, term: entry.term, stamp: entry.stamp)
        }
        guard max(previous.term, hardState.promisedEnd?.term ?? .zero) <= hardState.term else {
            throw .termAboveHardState
        }
        self.hardState = hardState
        self.base = base
        self.entries = entries
        self.configurations = configurations
    }
}

extension SnapshotMetadata {
    /// The state before the first entry of a log: the initial members of a new cluster. For a member that joins an existing cluster the configuration
    /// is empty, and the member does not campaign until its log contains it.
    public static func bootstrap(_ configuration: Configuration) -> SnapshotMetadata {
        SnapshotMetadata(index: .zero, term: .zero, stamp: .zero, configuration: configuration)
    }
}
