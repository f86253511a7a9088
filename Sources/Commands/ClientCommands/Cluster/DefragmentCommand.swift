internal import EtcdAPI
internal import Holdfast

/// `defrag`: makes members release unused disk space.
struct DefragmentCommand: ClientCommand {
    private static let directory = Flag(
        "data-dir", .text("DIRECTORY"), "not supported: members release space by themselves")

    static let entry = CommandEntry(
        "defrag", [], "defragment the store of each member",
        details:
            "Holdfast members reuse and release space while they run, and need no defragmentation. The command exists for scripts and for etcd clusters.",
        flags: [EndpointSurvey.isWhole, directory],
        examples: [.init("defrag --cluster", "all members, one at a time")]
    ) { line throws(UsageError) in
        guard try line.value(of: directory) == nil else {
            throw line.problem(
                "--data-dir is not supported: a Holdfast member releases space by itself. Remove the flag.")
        }
        return DefragmentCommand(isWhole: try line.has(EndpointSurvey.isWhole))
    }

    let isWhole: Bool

    var formats: [OutputFormat] { OutputFormat.allCases }

    func run(in context: CommandContext) async throws -> ExitCode {
        let survey = EndpointSurvey(context: context)
        let endpoints = try await survey.endpoints(ofCluster: isWhole)
        var code = ExitCode.done
        // One after the other, because an etcd member is blocked while it defragments.
        for endpoint in endpoints {
            do {
                let _: DefragmentResponse = try await survey.context.withClient(of: [endpoint]) {
                    try await $0.change(.defragment, DefragmentRequest())
                }
                try context.write(Lines("Finished defragmenting etcd member[\(endpoint)]"))
            } catch let error as HoldfastError {
                context.note("Failed to defragment etcd member[\(endpoint)] (\(error.message))")
                code = .failed
            }
        }
        return code
    }
}
