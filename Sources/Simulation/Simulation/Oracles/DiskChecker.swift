internal import Raft
internal import Replica
internal import Storage

/// Checks of disks: what members write, and what a start finds.
final class DiskChecker: WorldPart {
    unowned(unsafe) let world: World
    // Unchecked for speed: each write uses it.
    @exclusivity(unchecked) private(set) var entries = EntryOracle()

    init(_ world: World) { self.world = world }

    /// Records an operation that a disk has executed, and checks S3 and S9.
    func recordOperation(_ operation: DiskOperation, by member: SimulatedMember) {
        var doubled: (index: UInt64, term: UInt64)?
        var configured: (index: UInt64, term: UInt64)?
        let fault = member.oracle.done(operation) { index, term, kind, stamp, payload in
            if !entries.wrote(index: index, term: term, kind: kind, stamp: stamp, payload: payload) {
                doubled = (index, term)
            }
            if kind == 2 { configured = (index, term) }
        }
        if let doubled {
            violate(
                .s3,
                "m\(member.index + 1) writes another entry \(doubled.index)/\(doubled.term) than was written before")
        }
        if let configured { checkConfiguration(of: member, configured.index, term: configured.term) }
        if let finding = member.oracle.forgottenPromise { violate(.s16, "m\(member.index + 1) \(finding)") }
        // A member with a damaged disk may delete entries that are no longer usable.
        if let fault, member.damage == nil { violate(.s9, "m\(member.index + 1): \(fault)") }
    }

    /// S11: a member uses the latest configuration in its log, committed or not (§4.1). What it writes is in its log.
    private func checkConfiguration(of member: SimulatedMember, _ index: UInt64, term: UInt64) {
        guard let raft = member.process?.replica.raft, raft.term(at: LogIndex(index))?.number == term,
            raft.configurationIndex.position <= index, let entry = entries.entry(index: index, term: term),
            let written = ConfigurationEntry(decoding: entry.payload), written.configuration != raft.configuration
        else { return }
        violate(
            .s11,
            "m\(member.index + 1) has a configuration of voters \(written.configuration.voters) as entry \(index) in its log and goes by \(raft.configuration.voters)"
        )
    }

    /// S15: a start finds everything that was durable, some prefix of what was written later, and nothing else.
    func checkRecovery(_ recovered: RecoveredLog, of member: SimulatedMember) {
        guard member.damage == nil else { return checkDamagedRecovery(recovered, of: member) }
        let last = recovered.entries.last
        let lastIndex = last?.index.position ?? recovered.snapshot?.index.position ?? 0
        let lastTerm = last?.term.number ?? recovered.snapshot?.term.number ?? 0
        let isPossible = member.oracle.recovered(
            lastIndex: lastIndex, lastTerm: lastTerm, term: recovered.hardState.term.number,
            vote: recovered.hardState.vote?.rawValue ?? 0)
        if !isPossible {
            violate(
                .s15,
                "m\(member.index + 1) starts with last \(lastIndex)/\(lastTerm) term \(recovered.hardState.term.number) vote \(recovered.hardState.vote?.rawValue ?? 0); possible: \(member.oracle.possibilities)"
            )
        }
        let highestSent = world.consensus.messages.promises.highestTerm(of: member.id)
        if recovered.hardState.term < highestSent, !member.isWiped, member.setBack == nil {
            violate(
                .s7,
                "m\(member.index + 1) starts in term \(recovered.hardState.term.number) and had spoken in \(highestSent.number)"
            )
        }
        checkRecoveredEntries(of: recovered, of: member)
    }

    private func checkRecoveredEntries(of recovered: RecoveredLog, of member: SimulatedMember) {
        for entry in recovered.entries {
            let known = entries.entry(index: entry.index.position, term: entry.term.number)
            if known?.payload != entry.payload {
                violate(.s15, "m\(member.index + 1) finds an entry \(entry.index.position) that was never written")
                return
            }
        }
    }

    /// S16: a member that lost entries promises the end of its old log, keeps its vote and invents nothing. If a start finds everything despite the
    /// damage, the disk counts as intact again.
    private func checkDamagedRecovery(_ recovered: RecoveredLog, of member: SimulatedMember) {
        checkRecoveredEntries(of: recovered, of: member)
        let name = "m\(member.index + 1)"
        let durable = member.oracle.durable
        let state = recovered.hardState
        defer { member.oracle.adopt(LogImage(recovered)) }
        if state.term.number < durable.term
            || (state.term.number == durable.term && (state.vote?.rawValue ?? 0) != durable.vote)
        {
            violate(.s16, "\(name) forgets its vote for \(durable.vote) in term \(durable.term)")
        }
        let last = recovered.entries.last
        let lastIndex = last?.index.position ?? recovered.snapshot?.index.position ?? 0
        let lastTerm = last?.term.number ?? recovered.snapshot?.term.number ?? 0
        guard let promised = state.promisedEnd else {
            if (lastTerm, lastIndex) < (durable.lastTerm, durable.lastIndex) {
                violate(
                    .s16,
                    "\(name) starts with last \(lastIndex)/\(lastTerm) of \(member.oracle.possibilities), and says nothing"
                )
            }
            member.damage = nil
            return
        }
        // A snapshot received since then may end after the promised end. The member compares candidates with the later of both.
        let end = max(promised, LogEnd(Term(lastTerm), LogIndex(lastIndex)))
        let written = LogEnd(Term(durable.lastTerm), LogIndex(durable.lastIndex))
        let had = max(member.oracle.endBeforeStart ?? written, written)
        if end < had {
            violate(
                .s16,
                "\(name) promises \(promised.index.position)/\(promised.term.number) and had \(had.index.position)/\(had.term.number)"
            )
        }
    }

    /// S15: a member may stop with an error only if a fault justifies it.
    func checkFailure(_ failure: ReplicaError, of member: SimulatedMember) {
        if case .commandNotUnderstood = failure { return violate(.e1, "m\(member.index + 1) stops: \(failure)") }
        guard !member.isLost || member.setBack != nil else { return }
        if case .storage(let storage) = failure, case .disk = storage.reason,
            member.incarnationRejectedByDisk == member.incarnation
        {
            return
        }
        violate(.s15, "m\(member.index + 1) stops without a cause: \(failure)")
    }
}
