internal import Raft
internal import Replica

/// Delayed appends: the leader sent them before it compacted its log, and they arrive just before the last chunk of the snapshot that replaced
/// their entries.
extension World {
    /// Maximum number of entries in one of them. A member that is further behind receives none.
    private static let entriesMax: UInt64 = 500
    /// Number of entries after the end of the snapshot.
    private static let excess: UInt64 = 3

    func receiveLateAppend(
        before chunk: SnapshotChunk, _ term: Term, from leader: Sender, at member: SimulatedMember
    ) {
        let (last, lastTerm) = (member.facts.last, member.facts.lastTerm)
        let end = min(consensus.commits.lastIndex, chunk.metadata.index.position + Self.excess)
        guard member.facts.term == term.number, consensus.commits.term(at: last) == lastTerm,
            last < chunk.metadata.index.position, end > chunk.metadata.index.position,
            end - last <= Self.entriesMax
        else { return }
        var late: [Entry] = []
        for index in last + 1...end {
            guard let term = consensus.commits.term(at: index),
                let entry = consensus.disks.entries.entry(index: index, term: term),
                let kind = Entry.Kind(rawValue: entry.kind)
            else { return }
            late.append(
                Entry(
                    index: LogIndex(index), term: Term(term), stamp: ClusterTime(nanoseconds: entry.stamp), kind: kind,
                    payload: entry.payload))
        }
        let append = Message.Append(
            previousIndex: LogIndex(last), previousTerm: Term(lastTerm), commit: LogIndex(member.facts.commit),
            stamp: late.last?.stamp ?? .zero, entries: late)
        step(member, .received([.raft(Message(term: term, body: .append(append)))], from: leader))
    }
}
