internal import Arguments
package import CommandCore
internal import EtcdAPI
internal import Holdfast

/// `defrag`: makes members rewrite their files.
package struct DefragmentCommand: ClientCommand {
    private static let directory = Flag(
        "data-dir", .text("DIRECTORY"), "not supported: a member rewrites its files while it runs")

    package static let entry = CommandEntry(
        "defrag", [], "remove compacted data from the files of each member",
        details: """
            Each member writes new snapshots, begins a new log, and deletes its old files. It keeps serving meanwhile, and needs a quorum. Without this command members do the same
            within a day of a compaction. Without --timeout the command waits for up to 10 minutes for each member, as long as that member responds.
            """,
        flags: [EndpointSurvey.isWhole, directory],
        examples: [.init("defrag --cluster", "all members, one at a time")]
    ) { line throws(UsageError) in
        guard try line.value(of: directory) == nil else {
            throw line.problem("--data-dir is not supported: start the member, and name it with --endpoints.")
        }
        return DefragmentCommand(
            isWhole: try line.has(EndpointSurvey.isWhole),
            timeLimit: try line.value(of: ClientOptions.timeout) ?? .seconds(600))
    }

    let isWhole: Bool
    let timeLimit: Duration

    package var formats: [OutputFormat] { OutputFormat.allCases }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let survey = EndpointSurvey(context: context)
        let endpoints = try await survey.endpoints(ofCluster: isWhole)
        var code = ExitCode.done
        // One after the other, because an etcd member is blocked while it defragments.
        for endpoint in endpoints {
            do {
                try await defragment(endpoint, survey.context)
                try context.write(Lines("Finished defragmenting etcd member[\(endpoint)]"))
            } catch let error as HoldfastError {
                context.note("Failed to defragment etcd member[\(endpoint)] (\(error.message))")
                code = .failed
            }
        }
        return code
    }

    /// The time grows with the store. A member that stops responding meanwhile fails within the ordinary timeout.
    private func defragment(_ endpoint: String, _ context: CommandContext) async throws {
        var long = context
        long.options.timeout = timeLimit
        try await withThrowingTaskGroup { [long] group in
            group.addTask {
                let _: DefragmentResponse = try await long.withClient(of: [endpoint]) {
                    try await $0.change(.defragment, DefragmentRequest())
                }
            }
            group.addTask { try await showProgress(of: endpoint, context) }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    /// Ends only with an error.
    private func showProgress(of endpoint: String, _ context: CommandContext) async throws {
        let began = HoldfastClock().now
        try await HoldfastClock().sleep(for: .seconds(1))
        defer { context.showProgress("") }
        try await context.withClient(of: [endpoint]) { client in
            while true {
                _ = try await client.status()
                context.showProgress(
                    "\(endpoint) rewrites its files: \((HoldfastClock().now - began).components.seconds) s")
                try await HoldfastClock().sleep(for: .seconds(1))
            }
        }
    }
}
