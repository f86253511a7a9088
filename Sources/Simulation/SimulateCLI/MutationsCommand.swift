internal import LinuxSystem
internal import Simulation

/// `simulate mutations`: shows which invariant detects each known bug, and after how many seeds.
enum MutationsCommand {
    static func run(_ options: MutationOptions) throws(CommandError) -> Int32 {
        guard let known = MutationSwitch.rows else { throw MutationSwitch.missing("simulate mutations") }
        for row in known { try row.focus.checkNames() }
        let progress = ProgressLine()
        let ending: WorkerPool.Ending
        var cache = options.isFast ? try readCache() : nil
        let wanted = try rows(options, known, cache)
        var table = MutationTable(wanted.filter { $0.budget > 0 })
        var printed = 0
        do throws(SystemError) {
            let pool = try WorkerPool(
                jobs: options.jobs ?? max(1, ThisProcess.processorCount), minutes: nil, progress: progress)
            ending = try pool.run(&table) { table in
                for place in table.decided[printed...] { progress.printLine(table.rows[place].line) }
                printed = table.decided.count
            }
            for row in table.rows { if case .caught(let seed, _, _) = row.result { cache?[row.mutation] = seed } }
            if let cache { try write(cache) }
        } catch {
            throw CommandError(error.description)
        }
        if ending == .interrupted { progress.printLine("interrupted") }
        let left = table.rows.filter { !$0.isCaught }
        if !left.isEmpty { progress.printLine("\nnot detected:") }
        for row in left { progress.printLine(row.line) }
        let skipped = wanted.filter { $0.budget == 0 }.map(\.mutation.name)
        if !skipped.isEmpty {
            progress.printLine(
                "\nnot run, because no known run detects them (--most runs them): \(skipped.joined(separator: ", "))")
        }
        progress.printLine("\n" + table.summary)
        return table.isComplete && !table.rows.isEmpty && ending == .finished ? 0 : CommandError.failureCode
    }

    private static func rows(_ options: MutationOptions, _ known: [MutationRow], _ cache: MutationSeeds?)
        throws(CommandError) -> [MutationRow]
    {
        let wanted = known.filter { options.id == nil || options.id == $0.mutation.id }
        guard !wanted.isEmpty else {
            throw CommandError("--row \(options.id ?? ""): no such mutation", exitCode: CommandError.usageCode)
        }
        return wanted.map { row in
            var row = row
            (row.budget, row.cachedSeed) = (options.most ?? row.budget, cache?[row.mutation])
            if !row.profile.isWhole { row.profile = options.profile }
            return row
        }
    }

    /// Nil outside the root of the repository.
    private static func readCache() throws(CommandError) -> MutationSeeds? {
        do throws(SystemError) {
            return try File.contents(of: MutationSeeds.path, bytesMax: 1 << 20).map {
                MutationSeeds(parsing: String(decoding: $0, as: UTF8.self))
            }
        } catch {
            throw CommandError(error.description)
        }
    }

    private static func write(_ cache: MutationSeeds) throws(SystemError) {
        let file = try File.open(MutationSeeds.path, .create)
        try file.truncate(to: 0)
        try file.write(Array(cache.text.utf8), at: 0)
    }
}
