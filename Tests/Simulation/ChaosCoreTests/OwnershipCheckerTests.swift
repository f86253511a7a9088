import Testing
import ChaosCore

/// Histories of the workloads `unique`, `partition` and `election`.
@Suite struct OwnershipCheckerTests {
    private func anomalies(_ workloadEvents: [WorkloadEvent], _ versions: [(Int64, String)] = []) -> [Anomaly] {
        var options = RunOptions()
        options.workload = .election
        var history = History(options: options)
        let versions = versions.map {
            StoredVersion(revision: $0.0, key: "of/x", value: $0.1, version: 1, createRevision: $0.0)
        }
        history.evidence = (1...3).map { MemberEvidence(member: $0, finalRevision: 9, versions: versions) }
        history.workloadEvents = workloadEvents
        return WorkloadChecker.anomalies(in: history)
    }

    private func held(_ client: Int, _ times: Range<UInt64>, token: Int64, _ thing: String = "x") -> WorkloadEvent {
        WorkloadEvent(client: client, start: times.lowerBound, end: times.upperBound, .held(thing, token: token))
    }

    private func found(_ times: Range<UInt64>, token: Int64) -> WorkloadEvent {
        WorkloadEvent(client: 9, start: times.lowerBound, end: times.upperBound, .found("x", token: token))
    }

    @Test("successive owners with rising tokens pass, and so do correct lookups")
    func good() {
        let workloadEvents = [
            held(1, 10..<20, token: 3), held(2, 20..<30, token: 5), held(3, 12..<28, token: 4, "y"),
            // The same lookup again, before the period ended.
            held(2, 31..<35, token: 5), found(11..<19, token: 3), found(15..<25, token: 3), found(15..<25, token: 5),
            found(0..<5, token: 0), found(29..<32, token: 5),
        ]
        #expect(anomalies(workloadEvents, [(4, "3 c1-1"), (6, "5 c2-1"), (7, "5 c2-2")]) == [])
    }

    @Test("overlapping owners are reported with the time, also if others came in between")
    func twoHolders() throws {
        let (long, other) = (held(1, 10..<40, token: 3), held(3, 30..<35, token: 5))
        #expect(anomalies([long, other]).map(\.kind) == [.twoHolders])
        let anomaly = try #require(anomalies([held(2, 5..<8, token: 2), other, long]).first)
        #expect(anomaly.workloadEvents == [long, other])
        #expect(anomalies([long, held(2, 12..<13, token: 4), other]).map(\.kind) == [.twoHolders, .twoHolders])
    }

    @Test("a token that falls, or is given to a second owner, is detected")
    func tokens() {
        for token: Int64 in [2, 3] {
            let workloadEvents = [held(1, 10..<20, token: 3), held(2, 25..<30, token: token)]
            #expect(anomalies(workloadEvents).map(\.kind) == [.fallingToken])
        }
    }

    @Test("a lookup that returns no owner or the wrong owner is detected")
    func looks() {
        let holder = held(1, 10..<20, token: 3)
        for token: Int64 in [0, 2, 4] {
            let look = found(11..<19, token: token)
            #expect(
                anomalies([holder, look]) == [
                    Anomaly(.staleRead, "another client held it all that time", workloadEvents: [holder, look])
                ])
        }
    }

    @Test("a write with a stale token is reported with its client")
    func lateWrites() {
        let late = WorkloadEvent(client: 1, start: 50, end: 60, .wrote(key: "of/x", value: "3 c1-50", revision: 7))
        let found = anomalies([late], [(4, "3 c1-1"), (6, "5 c2-1"), (7, "3 c1-50")])
        #expect(found.map(\.kind) == [.staleWrite])
        #expect(found.first?.workloadEvents == [late])
    }

    @Test("ownership periods round-trip, and the generator looks up more often than it acquires")
    func textAndPlan() throws {
        var history = History(options: RunOptions())
        history.workloadEvents = [held(1, 10..<20, token: 3, "a b"), found(11..<19, token: 0)]
        var text = ""
        history.write { text += $0 }
        #expect(try History(text) == history)

        var plan = OwnershipGenerator(.unique, seed: 1, client: 2)
        let steps = (0..<400).map { _ in plan.next() }
        let looks = steps.count { if case .look = $0 { true } else { false } }
        #expect((250..<350).contains(looks))
        #expect(steps.contains { if case .take(_, _, isLate: true) = $0 { true } else { false } })
    }
}
