import ChaosCore
import LocalCluster
import Testing

@Suite struct JepsenHistoryTests {
    private func lines(_ history: History, key: String? = nil) throws -> [String] {
        var lines: [String] = []
        try JepsenHistory(history, key: key).write { lines.append($0) }
        return lines
    }

    @Test func `a compare-and-set expects a value, and a process ends with an unknown write`() throws {
        var history = History(options: RunOptions())
        let steps: [(RegisterRequest, Outcome)] = [
            (.put(key: "r0", value: "a"), .written(revision: 2)),
            (.compareAndSet(key: "r0", expected: 2, value: "b"), .unknown("timeout")),
            (
                .compareAndSet(key: "r0", expected: 0, value: "c"),
                .rejected(Reading(value: "b", modRevision: 3), revision: 3)
            ),
            (.get(key: "r1"), .read(Reading(value: "\"", modRevision: 4), revision: 4)),
        ]
        history.operations = zip(steps, stride(from: UInt64(10), to: 90, by: 10)).map { step, time in
            Operation(client: 1, member: 1, start: time, end: time + 5, request: step.0, outcome: step.1)
        }
        #expect(
            try lines(history, key: "r0") == [
                #"{:index 0, :time 10, :type :invoke, :process 0, :f :write, :value "a"}"#,
                #"{:index 1, :time 15, :type :ok, :process 0, :f :write, :value "a"}"#,
                #"{:index 2, :time 20, :type :invoke, :process 0, :f :cas, :value ["a" "b"]}"#,
                #"{:index 3, :time 25, :type :info, :process 0, :f :cas, :value ["a" "b"]}"#,
                #"{:index 4, :time 30, :type :invoke, :process 1, :f :cas, :value [nil "c"]}"#,
                #"{:index 5, :time 35, :type :fail, :process 1, :f :cas, :value [nil "c"]}"#,
            ])
        #expect(
            try lines(history).last == #"{:index 7, :time 45, :type :ok, :process 1, :f :read, :value ["r1" "%22"]}"#)
        #expect(throws: CommandError.self) { try lines(history, key: "r2") }
    }

    @Test func `a transaction reads before it appends`() throws {
        var history = History(options: try RunOptions(["append"]))
        let transaction = ListTransaction(
            [.init(list: "x", numbers: [1, 2])], [.init(list: "x", number: 3)], .committed(revision: 9))
        history.workloadEvents = [WorkloadEvent(client: 2, start: 1, end: 2, .transacted(transaction))]
        #expect(
            try lines(history) == [
                #"{:index 0, :time 1, :type :invoke, :process 0, :f :txn, :value [[:r "x" nil] [:append "x" 3]]}"#,
                #"{:index 1, :time 2, :type :ok, :process 0, :f :txn, :value [[:r "x" [1 2]] [:append "x" 3]]}"#,
            ])
        #expect(throws: CommandError.self) { try lines(History(options: try RunOptions(["bank"]))) }
    }
}
