package import CommandCore
internal import Holdfast

/// `check datascale`: measures how much memory a member needs for many keys, in the same way as etcdctl.
package struct CheckDataScaleCommand: CheckingCommand {
    /// The check ends after this many failures. One failure may be accidental, but if the store is full, all further writes fail as well.
    private static let failuresMax = 100
    /// The minimum timeout, because a single request deletes millions of keys.
    private static let timeoutMin = Duration.seconds(30)

    let load: CheckLoad

    package init(_ line: ParsedArguments) throws(UsageError) {
        load = try CheckLoad(line, prefix: "/etcdctl-check-datascale/")
    }

    package var formats: [OutputFormat] { [.simple] }

    package func run(in given: CommandContext) async throws -> ExitCode {
        var context = given
        context.options.timeout = max(context.options.timeout, Self.timeoutMin)
        try await load.checkIsUnused(context)
        let (keys, clients) = load.size.keys
        var plan = BenchPlan(.put)
        (plan.prefix, plan.clients, plan.end) = (load.prefix, clients, .after(operations: keys))
        // With random numbers from such a large range, practically every write creates a new key.
        (plan.keys, plan.keySize, plan.valueSize, plan.failuresMax) = (.max, 512, 512, Self.failuresMax)
        let before = try await residentBytes(context)
        try context.write(
            Lines(
                "Start data scale check for work load [\(keys) key-value pairs, 1024 bytes per key-value, \(clients) concurrent clients]."
            ))
        var after = before
        let counts = try await BenchRun(plan: plan, context: context) { after = try await residentBytes(context) }
        try await load.cleanUp(context)
        guard counts.failures.isEmpty else {
            var lines = Lines("FAIL: too many errors")
            for (reason, count) in counts.failures.sorted(by: { $0.key < $1.key }) {
                lines.add("FAIL: ERROR(\(reason)) -> \(count)")
            }
            try context.write(lines)
            return .failed
        }
        guard counts.latencies.count == keys else {
            throw CommandError("interrupted after \(counts.latencies.count) writes. Their keys were deleted.")
        }
        let used = (after - before) / Double(1 << 20)
        let text = (used < 0 ? "-" : "") + DurationText.fixed(abs(used), places: 2)
        try context.write(Lines("PASS: Approximate system memory used : \(text) MB."))
        return .done
    }

    /// The resident memory in the metrics of the first endpoint.
    private func residentBytes(_ context: CommandContext) async throws -> Double {
        let endpoint = context.options.endpoints[0]
        guard let bytes = try await context.metric("process_resident_memory_bytes", of: endpoint) else {
            throw CommandError("the metrics of \(endpoint) have no process_resident_memory_bytes")
        }
        return bytes
    }
}

extension CheckLoad.Size {
    /// The number of keys, and of the clients that write them.
    fileprivate var keys: (count: Int, clients: Int) {
        switch self {
        case .small: (10_000, 50)
        case .medium: (100_000, 200)
        case .large: (1_000_000, 500)
        case .extraLarge: (3_000_000, 1_000)
        }
    }
}
