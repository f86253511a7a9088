import Testing
import ChaosCore

/// Histories of the workload `lease`, in milliseconds.
@Suite struct LeaseCheckerTests {
    private func kinds(_ workloadEvents: [WorkloadEvent], _ faults: [FaultRecord] = []) -> [Anomaly.Kind] {
        var options = RunOptions()
        options.workload = .lease
        var history = History(options: options)
        history.evidence = (1...3).map { MemberEvidence(member: $0, finalRevision: 9) }
        // Another client receives responses all the time.
        history.workloadEvents =
            workloadEvents + (0..<200).map { event($0 * 100..<$0 * 100 + 1, .found("l2", token: 8)) }
        history.faults = faults
        return WorkloadChecker.anomalies(in: history).map(\.kind)
    }

    private func event(_ times: Range<UInt64>, _ kind: WorkloadEvent.Kind) -> WorkloadEvent {
        WorkloadEvent(client: 1, start: times.lowerBound * 1_000_000, end: times.upperBound * 1_000_000, kind)
    }

    private func renewed(_ times: Range<UInt64>) -> WorkloadEvent {
        event(times, .renewed(lease: "l1", milliseconds: 1_000))
    }
    private func found(_ times: Range<UInt64>, _ isThere: Bool) -> WorkloadEvent {
        event(times, .found("l1", token: isThere ? 7 : 0))
    }

    @Test("a lease that expires soon after its TTL since the last renewal passes")
    func good() {
        let workloadEvents = [
            renewed(0..<10), renewed(900..<910), found(1_850..<1_860, true), found(1_895..<1_901, false),
        ]
        #expect(kinds(workloadEvents) == [])
        #expect(kinds([renewed(0..<10), found(3_000..<3_005, true)]) == [])
    }

    @Test("a lease that expires early or much too late is detected")
    func wrong() {
        #expect(kinds([renewed(0..<10), found(900..<999, false)]) == [.earlyEnd])
        #expect(kinds([renewed(0..<10), renewed(900..<910), found(1_800..<1_899, false)]) == [.earlyEnd])
        #expect(kinds([renewed(0..<10), found(3_011..<3_020, true)]) == [.lateEnd])
    }

    @Test("a lease may expire late while the cluster is unavailable")
    func silence() {
        let workloadEvents = [renewed(0..<10), found(19_901..<25_000, true)]
        #expect(kinds(workloadEvents) == [.lateEnd])
        #expect(kinds([renewed(0..<10), found(25_001..<25_002, true), found(27_900..<27_999, true)]) == [])
    }

    @Test("after a fault a lease may expire late, within a limit")
    func faults() {
        let fault = FaultRecord(nemesis: .kill, target: .leader, members: [1], start: 500_000_000, end: 700_000_000)
        #expect(kinds([renewed(0..<10), found(13_600..<13_700, true)], [fault]) == [])
        #expect(kinds([renewed(0..<10), found(13_800..<13_900, true)], [fault]) == [.lateEnd])
        #expect(kinds([renewed(0..<10), found(900..<990, false)], [fault]) == [.earlyEnd])
    }

    @Test("renewals round-trip, and none is planned for after the end")
    func textAndPlan() throws {
        var history = History(options: RunOptions())
        history.workloadEvents = [renewed(0..<10)]
        var text = ""
        history.write { text += $0 }
        #expect(try History(text) == history)
        var plan = LeaseGenerator(seed: 1, client: 1, place: 1)
        for _ in 0..<100 {
            let lifetime = plan.next()
            #expect(lifetime.waits.allSatisfy { $0 < lifetime.seconds * 1_000 })
        }
    }
}
