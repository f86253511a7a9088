@testable import Simulation
import Testing

@Suite struct MutationTableTests {
    @Test("a row is caught by the first run in which an invariant fails and the mutated line ran")
    func caught() throws {
        var table = table(["Z01"])
        let order = try takeOrder(of: &table)
        #expect(
            order.mutation == ChosenMutation("Z01") && order.stopsAtViolation && Array(order.seeds) == Array(0..<10))
        #expect(receive(&table, order, seed: 0, hits: 0))
        #expect(receive(&table, order, seed: 1, hits: 5))
        #expect(!receive(&table, order, seed: 2, hits: 7, violation: .s5))
        table.ended(order, lost: nil, rest: nil)
        let control = try takeOrder(of: &table)
        #expect(control.mutation == nil && Array(control.seeds) == [2] && !table.isComplete)
        #expect(!receive(&table, control, seed: 2, hits: 0))
        #expect(table.rows[0].result == .caught(seed: 2, Violation(.s5, at: 0, "found"), hits: 7))
        #expect(table.isComplete && table.nextOrder() == nil)
        #expect(table.summary == "1 of 1 detected; seeds needed: median 3, maximum 3 (Z01)")
        #expect(table.rows[0].line.contains("detected by S5 at seed 2, mutated line executed 7 times: found"))
    }

    @Test("a seed that fails without the mutation is no catch", arguments: [0, 4] as [UInt64])
    func failsAnyway(hits: UInt64) throws {
        var table = table(["Z01"])
        let order = try takeOrder(of: &table)
        #expect(!receive(&table, order, seed: 0, hits: hits, violation: .s1))
        table.ended(order, lost: nil, rest: order)
        if let control = table.nextOrder() { _ = receive(&table, control, seed: 0, hits: 0, violation: .s1) }
        #expect(table.rows[0].result == .failsAnyway(seed: 0, Violation(.s1, at: 0, "found")))
        #expect(!table.isComplete && table.nextOrder() == nil)
    }

    @Test("a row whose line never ran was not reached, one whose line ran was missed")
    func notCaught() throws {
        var table = table(["Z01", "Z02"])
        let first = try takeOrder(of: &table)
        let second = try takeOrder(of: &table)
        #expect(receive(&table, first, seed: 0, hits: 0))
        #expect(receive(&table, second, seed: 0, hits: 3))
        #expect(receive(&table, second, seed: 1, hits: 4))
        table.ended(first, lost: nil, rest: nil)
        table.ended(second, lost: nil, rest: nil)
        #expect(table.rows.map(\.result) == [.unreached, .missed(hits: 7)])
        #expect(table.summary == "none of 2 detected" && !table.isComplete)
    }

    @Test("a run that ends its process without reporting whether the mutated line ran is no catch")
    func ended() throws {
        var table = table(["Z01"])
        let order = try takeOrder(of: &table)
        table.ended(order, lost: RunReport(of: 0, profile: .full, endedBy: "trap"), rest: order)
        #expect(table.rows[0].result == .ended(seed: 0, Violation(.own, at: 0, "trap")))
        #expect(!table.isComplete && table.nextOrder() == nil)
    }

    @Test("the budget is searched if the cached seed no longer detects the mutation")
    func outdatedSeed() throws {
        var cached = row(ChosenMutation("Z01"))
        cached.cachedSeed = 77
        var table = MutationTable([cached])
        let first = try takeOrder(of: &table)
        #expect(Array(first.seeds) == [77] && receive(&table, first, seed: 77, hits: 1))
        table.ended(first, lost: nil, rest: nil)
        let search = try takeOrder(of: &table)
        #expect(Array(search.seeds) == Array(0..<10))
        table.ended(search, lost: nil, rest: nil)
        #expect(table.rows[0].result == .missed(hits: 1))
    }

    @Test("the cache of seeds is read as it was written, also after an editor has changed it")
    func cache() {
        let seeds = MutationSeeds(parsing: "# a comment 5\r\nZ101 9\r\n\r\nZ03 --unmasked\t1\r\n<<<<<<< HEAD\r\nZ03 2")
        #expect(seeds.text.hasSuffix("\nZ03 2\nZ03 --unmasked 1\nZ101 9\n"))
        #expect(MutationSeeds(parsing: seeds.text) == seeds)
    }

    // MARK: Helpers

    private func row(_ mutation: ChosenMutation) -> MutationRow {
        MutationRow(mutation, text: "does wrong", budget: 10)
    }

    private func table(_ ids: [String]) -> MutationTable {
        MutationTable(ids.map { row(ChosenMutation($0)) })
    }

    private func takeOrder(of table: inout MutationTable) throws -> WorkerOrder {
        let order = table.nextOrder()
        return try #require(order)
    }

    private func receive(
        _ table: inout MutationTable, _ order: WorkerOrder, seed: UInt64, hits: UInt64, violation: Invariant? = nil
    ) -> Bool {
        var run = RunReport(of: seed, profile: .full, endedBy: "")
        run.violations = violation.map { [Violation($0, at: 0, "found")] } ?? []
        return table.reported(WorkerReport(run: run, processorNanoseconds: 1, hits: hits), of: order)
    }
}
