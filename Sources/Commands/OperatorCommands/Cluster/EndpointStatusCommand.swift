package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `endpoint status`: prints the status of each member.
package struct EndpointStatusCommand: CheckingCommand {
    static let entry = CommandEntry(
        "status", [], "print the status of each member",
        details: """
            Each line has endpoint, ID, version, store size, is leader, is learner, Raft term, Raft index, applied index and errors.
            The exit code is 1 if a member does not respond. `holdfast check` explains what is wrong.
            """,
        flags: [EndpointSurvey.isWhole],
        examples: [.init("endpoint status -w table --endpoints 10.0.0.1:2379,10.0.0.2:2379", "two members, as a table")]
    ) { line throws(UsageError) in try EndpointStatusCommand(line) }

    private static let titles = [
        "endpoint", "id", "version", "db size", "is leader", "is learner", "raft term", "raft index",
        "raft applied index", "errors",
    ]

    let isWhole: Bool

    init(_ line: ParsedArguments) throws(UsageError) { isWhole = try line.has(EndpointSurvey.isWhole) }

    package var formats: [OutputFormat] { OutputFormat.common + [.fields] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let survey = EndpointSurvey(context: context)
        let responses = await survey.ask(try await survey.endpoints(ofCluster: isWhole)) {
            client throws(HoldfastError) -> StatusResponse in try await client.ask(.status, StatusRequest())
        }
        let found = responses.compactMap { response in response.content.map { (response.endpoint, $0) } }
        let rows = found.map { [$0] + Self.cells($1) }
        if context.options.format == .fields {
            var fields = ResponseFields()
            for (endpoint, status) in found { Self.add(status, of: endpoint, to: &fields) }
            try context.write(fields.lines)
        } else {
            try context.show(
                Lines(rows.map { $0.joined(separator: ", ") }),
                json: .array(
                    found.map {
                        .members([
                            "Endpoint": .text($0),
                            "Status": ResponseJSON.value(
                                context.dialect == .etcdctl ? $1.withoutNewFields : $1, "etcdserverpb.StatusResponse"),
                        ])
                    }), table: TextTable(Self.titles, rows, .right))
        }
        for case let (endpoint, .failure(error)) in responses.map({ ($0.endpoint, $0.result) }) {
            context.note("holdfast endpoint status: \(endpoint): \(error.message)")
        }
        return found.count == responses.count ? .done : .failed
    }

    private static func cells(_ status: StatusResponse) -> [String] {
        let id = status.header?.memberID ?? 0
        return [
            String(id, radix: 16), status.version, ByteCount.humanized(status.dbSize), "\(status.leader == id)",
            "\(status.isLearner)", "\(status.raftTerm)", "\(status.raftIndex)", "\(status.raftAppliedIndex)",
            status.errors.joined(separator: ", "),
        ]
    }

    private static func add(_ status: StatusResponse, of endpoint: String, to fields: inout ResponseFields) {
        fields.add(status.header)
        fields.add("Version", quoted: status.version)
        fields.add("DBSize", status.dbSize)
        fields.add("Leader", status.leader)
        fields.add("IsLearner", status.isLearner)
        fields.add("RaftIndex", status.raftIndex)
        fields.add("RaftTerm", status.raftTerm)
        fields.add("RaftAppliedIndex", status.raftAppliedIndex)
        fields.add("Errors", "[\(status.errors.joined(separator: " "))]")
        fields.add("Endpoint", quoted: endpoint)
        fields.end()
    }
}

extension StatusResponse {
    /// Without the fields that etcdctl 3.5 does not know.
    fileprivate var withoutNewFields: Self {
        var status = self
        (status.storageVersion, status.dbSizeQuota, status.downgradeInfo) = ("", 0, nil)
        return status
    }
}
