internal import LinuxSystem
internal import Simulation

/// `simulate mutations`: shows which invariant detects each known bug, and after how many seeds.
enum MutationsCommand {
    static func run(_ options: MutationOptions) throws(CommandError) -> Int32 {
        guard let known = MutationSwitch.known else { throw MutationSwitch.missing("simulate mutations") }
        let rows = rows(options, known)
        guard !rows.isEmpty else {
            throw CommandError(
                "--row \(options.id ?? ""): no such mutation\(options.isFast ? " with a known seed (--fast)" : "")",
                exitCode: CommandError.usageCode)
        }
        let progress = ProgressLine()
        var (table, ending) = try search(rows, options, progress)
        if options.isFast, ending == .finished { ending = try searchOtherSeeds(&table, options, progress) }
        if ending == .interrupted { progress.printLine("interrupted") }
        let left = table.rows.filter { !$0.isCaught }
        if !left.isEmpty { progress.printLine("\nnot detected:") }
        for row in left { progress.printLine(row.line) }
        progress.printLine("\n" + table.summary)
        let isGood = options.isFast ? left.isEmpty : table.isComplete
        return isGood && ending == .finished ? 0 : CommandError.failureCode
    }

    private static func search(
        _ rows: [MutationRow], _ options: MutationOptions, _ progress: ProgressLine
    ) throws(CommandError) -> (MutationTable, WorkerPool.Ending) {
        var table = MutationTable(rows) { MutationSwitch.profile(for: $0) ?? options.profile }
        var printed = 0
        do throws(SystemError) {
            let pool = try WorkerPool(
                jobs: options.jobs ?? max(1, ThisProcess.processorCount), minutes: nil, progress: progress)
            let ending = try pool.run(&table) { table in
                for place in table.decided[printed...] { progress.printLine(table.rows[place].line) }
                printed = table.decided.count
            }
            return (table, ending)
        } catch {
            throw CommandError(error.description)
        }
    }

    /// A change of the code may change the course of the runs, so that a known seed no longer detects its mutation.
    /// This searches the first seeds instead and prints the new one to record.
    private static func searchOtherSeeds(
        _ table: inout MutationTable, _ options: MutationOptions, _ progress: ProgressLine
    ) throws(CommandError) -> WorkerPool.Ending {
        let left = table.rows.filter { !$0.isCaught }
        guard !left.isEmpty else { return .finished }
        progress.printLine(
            "\n\(left.count) mutations are not detected by their known seeds; trying seeds below \(MutationOptions.otherSeeds)"
        )
        let others = left.map { MutationRow($0.mutation, text: $0.text, seeds: 0..<MutationOptions.otherSeeds) }
        let (found, ending) = try search(others, options, progress)
        progress.printLine("\nnew seeds for FastCatches.swift:")
        for row in found.rows {
            guard case .caught(let seed, _, _) = row.result else { continue }
            progress.printLine("\(row.mutation.name): \(seed)")
        }
        table = table.replacing(found.rows)
        return ending
    }

    private static func rows(
        _ options: MutationOptions, _ known: [(mutation: ChosenMutation, text: String)]
    ) -> [MutationRow] {
        let wanted = known.filter { options.id == nil || options.id == $0.mutation.id }
        guard options.isFast else {
            return wanted.map { MutationRow($0.mutation, text: $0.text, seeds: 0..<options.most) }
        }
        return FastCatches.all.compactMap { fast in
            wanted.first { $0.mutation == fast.mutation }
                .map { MutationRow($0.mutation, text: $0.text, seeds: fast.seed..<fast.seed + 1) }
        }
    }
}
