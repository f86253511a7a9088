import Testing
import ChaosCore

/// Histories of the workload `mirror`.
@Suite struct MirrorCheckerTests {
    private static func version(
        _ revision: Int64, _ key: String, _ value: String, _ version: Int64 = 1, created: Int64? = nil
    ) -> StoredVersion {
        StoredVersion(
            revision: revision, key: key, value: value, version: version, createRevision: created ?? revision)
    }

    // x is changed and then deleted at 5. y is deleted with its lease, at an unknown time, and created again at 9. z stays.
    private let x1 = version(2, "o/x", "a")
    private let x2 = version(3, "o/x", "b", 2, created: 2)
    private let y1 = version(4, "o/y", "c-leased")
    private let z = version(6, "o/z", "d")
    private let y2 = version(9, "o/y", "e")
    private let deletion = WorkloadEvent.Kind.deleted(key: "o/x", since: 3, revision: 5)

    private func history(
        _ workloadEvents: [(Int, WorkloadEvent.Kind)], versions: [StoredVersion]? = nil, state: [StoredVersion]? = nil
    ) -> History {
        var options = RunOptions()
        options.workload = .mirror
        var history = History(options: options)
        history.evidence = (1...3).map {
            MemberEvidence(
                member: $0, finalRevision: 10, versions: versions ?? [x1, x2, y1, z, y2], state: state ?? [y2, z])
        }
        history.workloadEvents = workloadEvents.enumerated().map { number, event in
            WorkloadEvent(client: event.0, start: UInt64(2 * number), end: UInt64(2 * number + 1), event.1)
        }
        return history
    }

    private func kinds(_ history: History) -> [Anomaly.Kind] { WorkloadChecker.anomalies(in: history).map(\.kind) }

    /// Each client records the given copies, the first client's first. They follow the deletion.
    private func kinds(_ copies: [(Int64, [StoredVersion])], _ others: [(Int64, [StoredVersion])] = []) -> [Anomaly
        .Kind]
    {
        func workloadEvents(_ client: Int, _ copies: [(Int64, [StoredVersion])]) -> [(Int, WorkloadEvent.Kind)] {
            copies.map { (client, .copied($0.1, revision: $0.0, isRead: false)) }
        }
        return kinds(history([(1, deletion)] + workloadEvents(2, copies) + workloadEvents(4, others)))
    }

    @Test("correct copies pass, whenever an object expired with its lease")
    func good() {
        #expect(kinds([(1, []), (2, [x1]), (3, [x2]), (4, [x2, y1]), (5, [y1]), (9, [y2, z]), (10, [y2, z])]) == [])
        #expect(kinds([(5, []), (8, [z])], [(4, [x2, y1])]) == [])
        #expect(kinds([(7, [y1, z]), (7, [y1, z]), (8, [z])], [(7, [y1, z])]) == [])
    }

    @Test("a copy with a missing, stale, deleted or foreign object is detected")
    func wrong() {
        let stranger = Self.version(6, "o/z", "?")
        let copies: [(Int64, [StoredVersion])] = [
            (4, [y1]), (4, [x1, y1]), (5, [x2, y1]), (6, [stranger]), (3, [x2, y1]), (9, [z]), (10, [y1, z]),
        ]
        for copy in copies { #expect(kinds([copy]) == [.wrongCopy], "\(copy)") }
    }

    @Test("copies that contradict each other about when an object vanished are detected, of one revision or of several")
    func contradiction() {
        #expect(kinds([(6, [z])], [(6, [y1, z])]) == [.wrongCopy])
        #expect(kinds([(6, [z])], [(8, [y1, z])]) == [.wrongCopy])
        #expect(kinds([(6, [z]), (7, [y1, z])]) == [.wrongCopy])
    }

    @Test("a copy that goes back in time is detected, and so is one that is read too late")
    func time() {
        #expect(kinds([(6, [y1, z]), (5, [y1])]) == [.timeTravel])
        let late = history([(1, deletion), (2, .copied([x2, y1], revision: 4, isRead: true))])
        #expect(kinds(late) == [.timeTravel])
    }

    @Test("a missing object is detected, unless a client may have deleted it")
    func vanished() {
        #expect(kinds(history([])) == [.vanished])
        #expect(kinds(history([(1, .deleted(key: "o/x", since: 3, revision: nil))])) == [])
        #expect(kinds(history([(1, deletion)], state: [y2])) == [.vanished])
    }

    @Test("a deletion that had no effect, or two, is detected, and so are members that differ in what is deleted")
    func deletions() {
        let still = history([(1, deletion)], versions: [x1, x2], state: [x2])
        #expect(kinds(still) == [.lostWrite])
        let changed = history([
            (1, .deleted(key: "o/x", since: 2, revision: 5)), (1, .deleted(key: "o/x", since: 3, revision: 7)),
        ])
        #expect(kinds(changed) == [.lostWrite])
        let twice = history([(1, deletion), (1, .deleted(key: "o/x", since: 3, revision: 7))])
        #expect(kinds(twice) == [.duplicatedWrite])
        var differing = history([(1, deletion)])
        differing.evidence[2].state = [z]
        #expect(kinds(differing) == [.divergence])
    }

    @Test("deletions and copies round-trip")
    func text() throws {
        let history = history([
            (1, deletion), (1, .deleted(key: "o/x", since: 3, revision: nil)),
            (2, .copied([x2, y1], revision: 4, isRead: true)), (2, .copied([], revision: 1, isRead: false)),
        ])
        var text = ""
        history.write { text += $0 }
        #expect(try History(text) == history)
    }

    @Test("writers create what is missing, change and delete what they have seen, and retry after conflicts")
    func plan() {
        var plan = MirrorGenerator(seed: 1, client: 1, place: 1)
        var counts = (created: 0, leased: 0, changed: 0, deleted: 0)
        for revision in 2..<2_000 as Range<Int64> {
            switch plan.next() {
            case .create(let key, _, let seconds):
                counts.created += 1
                if seconds != nil { counts.leased += 1 }
                plan.learn(key, revision)
            case .change(let key, _, let since):
                #expect(since < revision)
                counts.changed += 1
                plan.learn(key, revision)
            case .delete(let key, _):
                counts.deleted += 1
                plan.learn(key, nil)
            }
        }
        #expect(min(counts.created, counts.leased, counts.changed, counts.deleted) > 50)
        plan.learn("o/7", 3_000, isSurprise: true)
        switch plan.next() {
        case .change("o/7", _, 3_000), .delete("o/7", 3_000): break
        case let other: Issue.record("\(other) comes next")
        }
    }
}
