public import Bytes
public import Coordination
public import Raft
public import Storage

/// The state from which a member continues when its cluster is lost. It includes *all* entries of the member's log.
///
/// A member learns late, or never, that its last entries are committed. Some of them may have been acknowledged to clients,
/// so all of them are applied. Others may never have been acknowledged. They take effect too, as any write with an unknown outcome may.
public struct SurvivingState: Sendable {
    /// Why no state can be recovered.
    public enum Failure: Error, Hashable, Sendable {
        /// The member has not taken part in a cluster yet.
        case empty
        /// Entries after `after` are lost, up to the promised end of the log.
        case entriesLost(after: LogIndex, through: LogIndex)
        /// According to the log, the member was removed from its cluster or not yet added.
        case notAMember
        /// The entry was written by a newer release.
        case notUnderstood(LogIndex, CommandDecodingError)
    }

    /// The state as of ``last``.
    @Indirect public private(set) var state: CoordinationState
    /// The latest configuration in the log, committed or not.
    public let configuration: Configuration
    /// The index of the last entry in the log.
    public let last: LogIndex
    public let term: Term

    /// - Parameters:
    ///   - node: the node from ``ReplicaRecovery``, before its first step.
    ///   - recovered: the recovered log that came with it.
    public init(_ node: ReplicaNode, _ recovered: RecoveredLog) throws(Failure) {
        last = recovered.entries.last?.index ?? recovered.snapshot?.index ?? LogIndex(0)
        term = node.raft.lastTerm
        configuration = node.raft.configuration
        if let promised = recovered.hardState.promisedEnd {
            throw .entriesLost(after: last, through: promised.index)
        }
        guard last.position > 0 else { throw .empty }
        guard configuration.contains(node.id) else { throw .notAMember }
        var state = node.state
        for entry in recovered.entries {
            if let failure = Self.execute(entry, on: &state) { throw .notUnderstood(entry.index, failure) }
        }
        self.state = state
    }

    private static func execute(_ entry: Entry, on state: inout CoordinationState) -> CommandDecodingError? {
        let (index, term, stamp) = (entry.index.position, entry.term.number, entry.stamp.nanoseconds)
        switch entry.kind {
        case .noOperation: state.skip(index: index, term: term, stamp: stamp)
        case .configuration:
            let members = ConfigurationEntry(decoding: entry.payload)?.configuration.members ?? []
            state.configure(index: index, term: term, stamp: stamp, memberIDs: members.map(\.rawValue))
        case .command:
            var commands = EntryCommands(entry.payload.dropFirst(ProposalHeader.byteCount))
            while let command = commands.next() {
                switch state.apply(index: index, term: term, stamp: stamp, payload: command, isLast: commands.isAtEnd) {
                case .done: break
                case .unknownCommand(let failure): return failure
                case .unfinished: unreachable("no entry uses up a budget without end")
                }
            }
        }
        return nil
    }

    /// The state with which this member starts a cluster with the given ID, prepared like a state that is restored from a backup.
    public func bootstrapping(_ clusterID: UInt64) throws(CoordinationState.RestoreError) -> CoordinationState {
        var bytes: [UInt8] = []
        bytes.appendBigEndian(clusterID)
        bytes.appendBigEndian(last.position)
        bytes.appendBigEndian(term.number)
        return try state.restored(from: SHA256.of(bytes), raisedBy: 0)
    }
}
