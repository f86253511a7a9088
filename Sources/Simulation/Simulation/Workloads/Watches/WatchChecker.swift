internal import MVCC

/// Compares the events that a watch delivered with all changes, computed from the committed entries.
struct WatchChecker {
    typealias Finding = (invariant: Invariant, text: String)

    /// The changes of each revision, with the previous versions.
    private let changes: [Int64: [Change]]
    private let lastRevision: Int64

    init(changes: [Int64: [Change]], lastRevision: Int64) {
        self.changes = changes
        self.lastRevision = lastRevision
    }

    /// The first violation of a watch; nil if there is none.
    func check(_ session: WatchSession) -> Finding? {
        guard let created = session.created else {
            return session.received.isEmpty ? nil : (.w7, "receives something before it has begun")
        }
        var next = session.start == 0 ? created.revision + 1 : session.start
        let isBelowFloor = session.start > 0 && session.start < max(1, created.compacted)
        for response in session.received {
            let finding: Finding?
            switch response.body {
            case .changes(_, let received):
                if isBelowFloor { return silentlyBelowFloor(created) }
                finding = check(received, by: response, of: session, &next)
            case .progress:
                if isBelowFloor { return silentlyBelowFloor(created) }
                finding = checkProgress(response, of: session, &next)
            case .compacted(_, let floor):
                finding = checkCompaction(floor, response, of: session, created, next)
            case .created, .canceled, .rejected: finding = nil
            }
            if let finding { return finding }
        }
        return nil
    }

    private func silentlyBelowFloor(_ created: WatchResponse) -> Finding {
        (.w8, "begins below revision \(created.compacted), which is compacted, and goes on without a word of it")
    }

    // MARK: Events

    /// Checks W1 to W4, W7 and W9.
    private func check(
        _ received: [Change], by response: WatchResponse, of session: WatchSession, _ next: inout Int64
    ) -> Finding? {
        var place = 0
        while place < received.count {
            let revision = received[place].current.modified.number
            let end = received[place...].firstIndex { $0.current.modified.number != revision } ?? received.count
            let group = Array(received[place..<end])
            place = end
            if revision > lastRevision { return (.w9, "receives revision \(revision), which never was") }
            if revision == next - 1 { return (.w2, "receives revision \(revision) again") }
            if revision < next { return (.w1, "receives revision \(revision) where \(next) comes next") }
            if let lost = firstWanted(by: session, next..<revision) {
                return (.w3, "receives revision \(revision) and not of \(lost), which it wants")
            }
            if let finding = check(group, at: revision, by: response, of: session) { return finding }
            next = revision + 1
        }
        return nil
    }

    private func check(
        _ group: [Change], at revision: Int64, by response: WatchResponse, of session: WatchSession
    ) -> Finding? {
        let wanted = wanted(by: session, at: revision)
        if group.count < wanted.count {
            return (.w4, "receives \(group.count) of the \(wanted.count) changes of revision \(revision)")
        }
        guard group.count == wanted.count else {
            return (.w7, "receives \(group.count) changes of revision \(revision), and wants \(wanted.count)")
        }
        for (seen, made) in zip(group, wanted) {
            guard seen.kind == made.kind, seen.current == made.current else {
                return (.w7, "receives another change at revision \(revision) than was made")
            }
            let previous = session.interest.wantsPrevious ? made.previous : nil
            // The previous version may be gone when the revision itself is compacted.
            let mayLack = seen.previous == nil && revision <= response.compacted
            guard seen.previous == previous || mayLack else {
                return (.w7, "receives another version before revision \(revision) than there was")
            }
        }
        return nil
    }

    // MARK: Progress and cancellation

    /// Checks W6.
    private func checkProgress(_ response: WatchResponse, of session: WatchSession, _ next: inout Int64) -> Finding? {
        if response.revision > lastRevision {
            return (.w9, "is notified of revision \(response.revision), which never was")
        }
        guard response.revision >= next else { return nil }
        if let lost = firstWanted(by: session, next..<response.revision + 1) {
            return (
                .w6,
                "gets the notification that it has everything through \(response.revision), and was not told of \(lost)"
            )
        }
        next = response.revision + 1
        return nil
    }

    /// W8, W10: compaction cancels a watch only if it needs compacted revisions and had a reason to be behind.
    /// The response names the compacted revision.
    private func checkCompaction(
        _ floor: Int64, _ response: WatchResponse, of session: WatchSession, _ created: WatchResponse, _ next: Int64
    ) -> Finding? {
        if floor < 1 || floor != response.compacted {
            return (.w8, "ends with floor \(floor), where \(response.compacted) is compacted")
        }
        if next >= floor { return (.w8, "ends at floor \(floor), and lacks nothing before revision \(next)") }
        let beganInThePast = session.start > 0 && session.start <= created.revision
        if !beganInThePast, response.lagReasons <= created.lagReasons {
            return (.w10, "ends at floor \(floor), although it had received everything all along")
        }
        return nil
    }

    // MARK: Expected events

    private func firstWanted(by session: WatchSession, _ revisions: Range<Int64>) -> Int64? {
        for revision in revisions where !wanted(by: session, at: revision).isEmpty { return revision }
        return nil
    }

    private func wanted(by session: WatchSession, at revision: Int64) -> [Change] {
        let interest = session.interest
        return (changes[revision] ?? []).filter { change in
            let isKind = change.kind == .put ? interest.wantsPuts : interest.wantsDeletes
            // Registries have their own keyspace. An open-ended range that starts at a user's key does not include it.
            return isKind && interest.range.contains(change.current.key) && !SystemKeyspace.contains(change.current.key)
        }
    }
}
