import Testing
import ChaosCore

/// Histories of the workload `topic`: client 1 publishes, client 2 subscribes.
@Suite struct TopicCheckerTests {
    private static let stored = [(5, "a"), (6, "b"), (8, "end")] as [(Int64, String)]

    private func kinds(
        _ published: WorkloadEvent.Kind..., keeping stored: [(Int64, String)] = stored,
        reporting reported: [(String, String, Int64)] = [("1", "a", 5), ("2", "b", 6), ("3", "end", 8)]
    ) -> [Anomaly.Kind] {
        var options = RunOptions()
        options.workload = .topic
        options.clients = 2
        var history = History(options: options)
        let versions = stored.enumerated().map { place, message in
            StoredVersion(
                revision: message.0, key: "m\(place)", value: "\u{FFFD}\0\0\(message.1)", version: 1,
                createRevision: message.0)
        }
        history.evidence = (1...3).map { MemberEvidence(member: $0, finalRevision: 9, versions: versions) }
        let kinds = published.map { (1, $0) } + reported.map { (2, .reported(key: $0.0, value: $0.1, revision: $0.2)) }
        history.workloadEvents = kinds.enumerated().map { time, event in
            WorkloadEvent(client: event.0, start: UInt64(time), end: UInt64(time), event.1)
        }
        return WorkloadChecker.anomalies(in: history).map(\.kind)
    }

    @Test(
        "messages that are stored once at their acknowledged offsets and delivered in order pass"
    )
    func good() {
        #expect(kinds(.published("a", offset: 1), .published("b", offset: nil), .published("end", offset: 3)) == [])
        #expect(
            kinds(.rejected(key: "t", value: "x", reason: "?"), .writeUnknown(key: "t", value: "b", reason: "?")) == [])
    }

    @Test("messages that are lost, there twice, elsewhere, or there although they were rejected are detected")
    func publishers() {
        #expect(kinds(.published("x", offset: nil)) == [.lostWrite])
        #expect(kinds(.published("a", offset: 1), .published("b", offset: 3)) == [.lostWrite])
        #expect(kinds(.rejected(key: "t", value: "b", reason: "?")) == [.appliedFailure])
        let twice = kinds(
            .writeUnknown(key: "t", value: "a", reason: "?"), keeping: [(5, "a"), (6, "a")],
            reporting: [("1", "a", 5), ("2", "a", 6)])
        #expect(twice == [.duplicatedWrite])
    }

    @Test(
        "a message that a subscriber does not get, gets twice or in another order is detected, as is a gap in offsets"
    )
    func subscribers() {
        let (a, b, end) =
            (("1", "a", 5), ("2", "b", 6), ("3", "end", 8))
            as (
                (String, String, Int64), (String, String, Int64), (String, String, Int64)
            )
        for reported in [
            [a, end], [a, b], [], [b, a, end], [a, a, b, end], [a, b, ("4", "end", 8)], [a, b, end, end],
        ] {
            #expect(kinds(reporting: reported) == [.skippedChange], "\(reported)")
        }
    }
}
