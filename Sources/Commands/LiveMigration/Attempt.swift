internal import Coordination
internal import MVCC

/// The work of a ``Migrator`` under one claim of the target: copies keys and follows their changes.
final class Attempt {
    /// The target counts as level with the source if it was at most this many revisions behind in the last round.
    private static let levelRevisions: Int64 = 2_000
    /// The source's compaction is also looked up after changes of this size.
    private static let uncheckedBytesMax = 1 << 20

    let migrator: Migrator
    let sourceID: UInt64
    let stop: WriteStop
    /// The target has every revision up to this one.
    var complete = Revision.zero
    /// The users and roles of the last snapshot.
    var auth: AuthStore?
    private var steps: UInt64 = 0
    /// The last compaction that the target is known to have, and how complete it was when the source's was last looked up.
    private var compacted = Revision.initial
    private var compactionChecked = Revision.zero
    private var uncheckedBytes = 0

    init(_ migrator: Migrator, sourceID: UInt64, _ stop: WriteStop) {
        self.migrator = migrator
        self.sourceID = sourceID
        self.stop = stop
    }

    var source: any MigrationSource { migrator.source }

    func send(_ step: MigrationStep) async throws {
        steps += 1
        _ = try await migrator.target.apply(.step(attempt: stop.attempt, number: steps, step))
    }

    /// What a migration would lose although the operator has not accepted that, and the way out.
    private func loss(from snapshot: SourceSnapshot) -> String? {
        let move = "move it with `holdfast snapshot save` and `holdfast snapshot restore"
        if snapshot.view.count(.prefix(ClaimName.sequenceKey([]))) > 0 {
            return " with sequences, whose numbers a live migration would use again: \(move)`"
        }
        guard snapshot.hasRegistries, !migrator.dropsRegistries else { return nil }
        return
            ". A live migration would drop the topics, unique names, partitions, quotas, audit log and request IDs of that backup. "
            + "To keep them, \(move) --keep-registries`. To migrate without them, add --drop-registries"
    }

    /// Copies a snapshot, unless the source still has all changes since an earlier copy.
    func prepare(mayResume: Bool) async throws {
        // A watch from the compacted revision itself is not enough: etcd before 3.5.16 omits its deletions.
        if mayResume, complete > .zero, try await !source.isCompacted(complete) {
            migrator.report(.resuming(complete))
            // The backlog may need the room of history that the source has dropped since.
            return try await copyCompaction()
        }
        migrator.report(.downloading)
        let snapshot = try await source.snapshot()
        let view = snapshot.view
        auth = snapshot.auth
        if let loss = loss(from: snapshot) {
            // The target serves clients again, unless it has the copy of an earlier run.
            if complete == .zero { try await send(.abort) }
            throw ClusterFailure.unusable("this etcd was restored from a backup of Holdfast\(loss)")
        }
        try await send(.restart(compacted: view.compacted))
        var versions = VersionsByRevision(view)
        while !versions.prepare(budget: 1 << 16) { try Task.checkCancellation() }
        var (batch, count) = (VersionBatch(), 0)
        while let version = versions.next() {
            if let full = batch.add(version) {
                try await send(.add(full, completing: .zero))
                count += full.count
                migrator.report(.copying(versions: count, keys: view.keyCount))
            }
        }
        try await send(.add(batch.versions, completing: view.revision))
        (complete, compacted) = (view.revision, max(view.compacted, .initial))
    }

    /// Follows until the target is level with the source.
    func catchUp(_ feed: any MigrationFeed) async throws {
        var behind = Int64.max
        while behind > Self.levelRevisions {
            let goal = try await source.position().revision
            behind = goal.number - complete.number
            try await follow(feed, through: goal)
            if complete.number - compactionChecked.number > Self.levelRevisions { try await copyCompaction() }
        }
    }

    func follow(_ feed: any MigrationFeed, through goal: Revision) async throws {
        while true {
            migrator.report(.following(complete, behind: max(goal.number - complete.number, 0)))
            guard complete < goal else { return }
            var batch = VersionBatch()
            var (revision, order) = (complete, UInt32(0))
            for change in try await feed.next(through: goal, bytes: VersionBatch.stepBytes) {
                // Every revision of etcd has a change.
                if change.modified == revision.next {
                    (revision, order) = (change.modified, 0)
                } else if change.modified == revision, revision > complete {
                    order += 1
                } else {
                    throw MigrationError.historyLost
                }
                uncheckedBytes += change.key.count + change.value.count
                if let full = batch.add(StoredVersion(change, order: order)) {
                    try await send(.add(full, completing: Revision(revision.number - 1)))
                }
            }
            try await send(.add(batch.versions, completing: revision))
            complete = revision
            if uncheckedBytes > Self.uncheckedBytesMax { try await copyCompaction() }
        }
    }

    /// Compacts the copy as far as the source is compacted. No watch reports that, so this searches for the first readable revision.
    func copyCompaction() async throws {
        (compactionChecked, uncheckedBytes) = (complete, 0)
        guard compacted < complete, try await source.isCompacted(compacted) else { return }
        var (gone, kept) = (compacted.number, complete.number)
        while kept - gone > 1 {
            let middle = gone + (kept - gone) / 2
            if try await source.isCompacted(Revision(middle)) { gone = middle } else { kept = middle }
        }
        compacted = Revision(kept)
        try await send(.compact(compacted))
    }
}
