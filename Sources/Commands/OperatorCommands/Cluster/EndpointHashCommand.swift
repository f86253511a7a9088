package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `endpoint hashkv`: prints a hash of each member's keys and their history, which must be equal on all members.
package struct EndpointHashCommand: CheckingCommand {
    private static let revision = Flag(
        "rev", .number(in: 0...Int.max), "hash up to this revision (default: all revisions)")

    static let entry = CommandEntry(
        "hashkv", [], "print a hash of each member's keys and revisions",
        details:
            "Members with equal data have equal hashes. If clients write meanwhile, use --rev to compare all members at the same revision.",
        flags: [revision, EndpointSurvey.isWhole],
        examples: [.init("endpoint hashkv --cluster --rev 4711", "compare all members at one revision")]
    ) { line throws(UsageError) in try EndpointHashCommand(line) }

    let revision: Int64
    let isWhole: Bool

    init(_ line: ParsedArguments) throws(UsageError) {
        revision = Int64(try line.value(of: Self.revision) ?? 0)
        isWhole = try line.has(EndpointSurvey.isWhole)
    }

    package var formats: [OutputFormat] { OutputFormat.common + [.fields] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let survey = EndpointSurvey(context: context)
        let responses = await survey.ask(try await survey.endpoints(ofCluster: isWhole)) {
            [revision]
            client throws(HoldfastError) -> HashKVResponse in
            try await client.ask(.hashKV, HashKVRequest(revision: revision))
        }
        let found = responses.compactMap { response in response.content.map { (response.endpoint, $0) } }
        let rows = found.map { [$0, "\($1.hash)"] }
        if context.options.format == .fields {
            var fields = ResponseFields()
            for (endpoint, hash) in found {
                fields.add(hash.header)
                fields.add("Endpoint", quoted: endpoint)
                fields.add("Hash", hash.hash)
                fields.end()
            }
            try context.write(fields.lines)
        } else {
            try context.show(
                Lines(rows.map { $0.joined(separator: ", ") }),
                json: .array(
                    found.map {
                        .members([
                            "Endpoint": .text($0),
                            "HashKV": ResponseJSON.value(
                                context.dialect == .etcdctl ? $1.withoutNewFields : $1, "etcdserverpb.HashKVResponse"),
                        ])
                    }), table: TextTable(["endpoint", "hash"], rows, .right))
        }
        for case let (endpoint, .failure(error)) in responses.map({ ($0.endpoint, $0.result) }) {
            context.note("Failed to get the hash of endpoint \(endpoint) (\(error.message))")
        }
        return found.count == responses.count ? .done : .failed
    }
}

extension HashKVResponse {
    /// Without the fields that etcdctl 3.5 does not know.
    fileprivate var withoutNewFields: Self {
        var hash = self
        hash.hashRevision = 0
        return hash
    }
}
