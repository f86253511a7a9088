internal import Raft

/// One member as the search represents it: the real core with its clocks reset, its disk, the unfinished writes, and the reference member
/// that follows each step. It contains everything that influences the member's behaviour.
struct Machine: Hashable, Sendable {
    /// A disk write, and the messages that wait for it.
    struct Pending: Hashable, Sendable {
        var persist: Persist
        var gated: [Envelope] = []
    }

    var node: RaftNode
    /// Nil if the scope does not compare steps with the specification.
    var reference: ReferenceMember?
    var disk = Disk()
    /// Oldest first. The core numbers them from 1.
    var pending: [Pending] = []

    /// Creates a member that has never run.
    init(id: MemberID, options: Options, base: SnapshotMetadata, isRefined: Bool) throws(Violation) {
        let disk = Disk()
        node = try Self.recover(id, options, base, disk)
        reference = isRefined ? ReferenceMember(id: id, facts: MemberFacts(node)) : nil
        self.disk = disk
    }

    /// The log in memory: the durable log, changed by the unfinished writes.
    var log: [Entry] {
        var log = disk
        for item in pending {
            guard let first = item.persist.append.first else { continue }
            log.entries.removeSubrange((Int(first.index.position) - 1)...)
            log.entries += item.persist.append
        }
        return log.entries
    }

    /// Stops the member and restarts it from its durable state.
    mutating func crash(base: SnapshotMetadata) throws(Violation) {
        node = try Self.recover(node.id, node.options, base, disk)
        if reference != nil { reference = ReferenceMember(id: node.id, facts: MemberFacts(node)) }
        pending = []
    }

    private static func recover(
        _ id: MemberID, _ options: Options, _ base: SnapshotMetadata, _ disk: Disk
    ) throws(Violation) -> RaftNode {
        do {
            let recovered = try RecoveredState(hardState: disk.hardState, base: base, entries: disk.entries)
            var node = RaftNode(id: id, options: options, recovered: recovered, seed: 0)
            node.forgetTime()
            return node
        } catch {
            throw Violation(.s6, "member \(id) cannot recover: \(error)")
        }
    }
}
