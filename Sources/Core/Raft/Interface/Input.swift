/// The events that a node processes.
public enum Input: Sendable {
    /// One timer tick has passed. Missed ticks are not made up for.
    case tick
    /// A message arrived. The transport has authenticated the sender.
    case received(Message, from: MemberID)
    /// Commands to append, in order. Either all are appended or none.
    case propose([Proposal])
    /// A membership change. A change of voters goes through a joint configuration (dissertation §4.3). The first entry of the change carries the tag.
    case changeConfiguration(ProposalID, ConfigurationChange, tag: [UInt8] = [])
    /// A linearizable read. Any member accepts it (dissertation §6.4).
    case read(ReadID)
    /// Transfers leadership to a voter; nil picks the most up-to-date one (dissertation §3.10). Ignored unless this member is the leader.
    case transferLeadership(to: MemberID?)
    /// Do not vote in this term or any earlier one: this member may have voted in them under its ID, on a disk that it no longer has.
    case abstain(through: Term)
    /// Entries that lead to ``HardState/promisedEnd``, collected from the rest of this member's disk and from other members.
    /// They reach down to this member's log, or as far as they are known.
    case recoveredEntries(EntryRun)
    /// What another member knows about this member's votes and acknowledgements. It reveals a disk that was reset to an earlier copy.
    case lastKnownState(LastKnownState)
    /// Whether this member may start elections from now on. A leader stays leader. Has no effects.
    case allowLeading(Bool)
    /// From now on, neither vote for a log that ends before this entry nor campaign with one; nil lifts the restriction. Has no effects.
    case requireLogEnd(LogEnd?)
    /// A persist is durable. Completions come in the order of the requests.
    case persisted(PersistID)
    /// The state machine has applied all entries up to this index.
    case applied(through: LogIndex)
    /// Entries in memory up to this index may be dropped; a member that needs them gets a snapshot. Indexes above the applied index are ignored.
    case compact(through: LogIndex)
    /// This member's *own* connection to the leader was refused, or this member and a quorum have stopped receiving the
    /// leader's messages. It waits `yieldedTicks` before it campaigns, so that others can campaign first.
    case leaderIsGone(MemberID, yieldedTicks: Int = 0)
    /// The latest durable snapshot of this member and its size, in response to ``Effects/snapshotWanted``.
    case snapshotAvailable(SnapshotMetadata, bytes: UInt64)
    /// A chunk that ``Effects/readSnapshotChunks`` requested.
    case snapshotChunkRead(SnapshotChunk, for: MemberID)
    /// The snapshot that the leader is sending can no longer be read.
    case snapshotUnreadable(SnapshotMetadata)
    /// A chunk from ``Effects/storeSnapshotChunks`` is stored, and it was not the last one. The next chunk starts at `next`.
    case snapshotChunkStored(SnapshotMetadata, next: UInt64)
    /// The last chunk is stored, and the whole snapshot is verified and durable. The node returns ``Effects/restore`` if the snapshot is still newer
    /// than its log, and ignores it otherwise.
    case snapshotReceived(SnapshotMetadata)
    /// The received data is not a valid snapshot, or it could not be stored. The stored chunks were deleted.
    case snapshotRejected(SnapshotMetadata)
}
