import Testing
import ChaosCore

@Suite struct WorkloadCheckerTests {
    private func version(_ revision: Int64, _ key: String, _ value: String) -> StoredVersion {
        StoredVersion(revision: revision, key: key, value: value, version: 1, createRevision: revision)
    }

    private func history(_ workload: Workload, _ versions: [StoredVersion], _ kinds: [(Int, WorkloadEvent.Kind)])
        -> History
    {
        var options = RunOptions()
        options.workload = workload
        options.clients = 2
        var history = History(options: options)
        history.evidence = (1...3).map { MemberEvidence(member: $0, finalRevision: 9, versions: versions) }
        history.workloadEvents = kinds.enumerated().map { number, event in
            WorkloadEvent(client: event.0, start: UInt64(2 * number), end: UInt64(2 * number + 1), event.1)
        }
        return history
    }

    private func kinds(_ history: History) -> [Anomaly.Kind] { WorkloadChecker.anomalies(in: history).map(\.kind) }

    private let versions = [(2, "w1", "a"), (3, "w2", "b"), (4, "w1", "c")] as [(Int64, String, String)]

    private func watched(_ reported: [(Int64, String, String)], _ others: WorkloadEvent.Kind...) -> History {
        history(
            .watch, versions.map { version($0.0, $0.1, $0.2) },
            others.map { (1, $0) } + reported.map { (2, .reported(key: $0.1, value: $0.2, revision: $0.0)) })
    }

    @Test("complete, ordered watch events and writes that are stored once pass")
    func good() {
        #expect(kinds(watched(versions, .wrote(key: "w2", value: "b", revision: 3))) == [])
        #expect(kinds(watched(versions, .rejected(key: "w2", value: "x", reason: "?"))) == [])
        #expect(kinds(watched(versions, .writeUnknown(key: "w1", value: "c", reason: "?"))) == [])
    }

    @Test("what the checks of `features` report is an anomaly, also in a history that was read from its file")
    func features() throws {
        let passed: [(Int, WorkloadEvent.Kind)] = [
            (1, .checked("holds lock-0", succeeded: true)), (2, .checked("no leader", succeeded: false)),
        ]
        #expect(kinds(history(.features, [], passed)) == [])
        let failed = history(.features, [], passed + [(2, .violated(invariant: "L6", finding: "two\nholders"))])
        var text = ""
        failed.write { text += $0 }
        let read = try History(text)
        #expect(read.workloadEvents == failed.workloadEvents && kinds(read) == [.invariant])
        #expect(RunResult(read).counts.failed == 1 && RunResult(read).counts.responded == 1)
    }

    @Test("a skipped, duplicate, early or undelivered event is detected")
    func watchers() {
        let (first, second, third) = (versions[0], versions[1], versions[2])
        for reported in [
            [first, third], [first, second, second, third], [second, first, third], [first, second], [],
            [first, second, third, (5, "w3", "d")],
        ] { #expect(kinds(watched(reported)) == [.skippedChange], "\(reported)") }
    }

    @Test("writes that are lost, made twice, or made although they were rejected are detected")
    func writes() {
        #expect(kinds(watched(versions, .wrote(key: "w2", value: "b", revision: 4))) == [.lostWrite])
        #expect(kinds(watched(versions, .wrote(key: "w2", value: "z", revision: 3))) == [.lostWrite])
        #expect(kinds(watched(versions, .rejected(key: "w1", value: "a", reason: "?"))) == [.appliedFailure])
        let twice = history(
            .watch, [version(2, "w1", "a"), version(3, "w1", "a")],
            [
                (1, .writeUnknown(key: "w1", value: "a", reason: "?")),
                (2, .reported(key: "w1", value: "a", revision: 2)),
                (2, .reported(key: "w1", value: "a", revision: 3)),
            ])
        #expect(kinds(twice) == [.duplicatedWrite])
    }

    @Test("money that is created, lost or read in the middle of a transfer is detected")
    func money() {
        let opening = BankGenerator.accounts.enumerated().map { version(2, $1, BankGenerator.value(100, by: 0, $0)) }
        let transfer = [
            version(3, BankGenerator.accounts[0], BankGenerator.value(90, by: 1, 1)),
            version(3, BankGenerator.accounts[1], BankGenerator.value(110, by: 1, 1)),
        ]
        #expect(kinds(history(.bank, opening + transfer, [(1, .summed(BankGenerator.total, revision: 3))])) == [])
        #expect(kinds(history(.bank, opening + transfer, [(1, .summed(990, revision: 3))])) == [.wrongSum])
        #expect(kinds(history(.bank, opening + transfer.prefix(1), [])) == [.wrongSum])
    }

    @Test("workload events round-trip")
    func text() throws {
        let history = history(
            .watch, [],
            [
                (1, .wrote(key: "a b", value: "", revision: 3)),
                (2, .rejected(key: "k", value: "v", reason: "no % way")),
                (1, .writeUnknown(key: "k", value: "v", reason: "")), (2, .reported(key: "k", value: "v", revision: 9)),
                (1, .summed(-5, revision: 8)),
            ])
        var text = ""
        history.write { text += $0 }
        #expect(try History(text) == history)
    }
}
