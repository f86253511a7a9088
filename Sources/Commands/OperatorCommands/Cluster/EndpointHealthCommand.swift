package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `endpoint health`: checks whether each member can serve requests.
package struct EndpointHealthCommand: CheckingCommand {
    static let entry = CommandEntry(
        "health", [], "check whether each member serves requests, and how fast",
        details:
            "Sends a linearizable read to each member. The exit code is 1 if one fails, or if an alarm concerns it.",
        flags: [EndpointSurvey.isWhole], examples: [.init("endpoint health --timeout 1s", "as a health probe")]
    ) { line throws(UsageError) in try EndpointHealthCommand(line) }

    /// The group of `endpoint` commands.
    package static let group = CommandEntry(
        group: "endpoint", "print the status, health or data hash of each member", flags: [EndpointSurvey.isWhole],
        [EndpointStatusCommand.entry, entry, EndpointHashCommand.entry])

    let isWhole: Bool

    init(_ line: ParsedArguments) throws(UsageError) { isWhole = try line.has(EndpointSurvey.isWhole) }

    package var formats: [OutputFormat] { OutputFormat.common + [.fields] }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let survey = EndpointSurvey(context: context)
        let responses = await survey.ask(try await survey.endpoints(ofCluster: isWhole)) {
            client throws(HoldfastError) in try await Self.check(client)
        }
        let rows = responses.map { response in
            Row(
                endpoint: response.endpoint, time: DurationText.go(response.time),
                error: response.failure?.message ?? response.content ?? nil)
        }
        try show(rows, context)
        return rows.allSatisfy { $0.error == nil } ? .done : .failed
    }

    /// The problem of a member that responds; nil if it is healthy.
    private static func check(_ client: HoldfastClient) async throws(HoldfastError) -> String? {
        do throws(HoldfastError) {
            // The key need not exist: a linearizable read contacts a majority in any case.
            _ = try await client.get("health")
        } catch {
            // Permissions are checked after the read was confirmed by a quorum, so the member serves.
            guard error.etcdError == .permissionDenied else { throw error }
        }
        var alarms = try await client.alarms()
        if alarms.contains(where: { $0.kind == .corrupt }) {
            let own = try await client.status().id
            alarms.removeAll { $0.kind == .corrupt && $0.member != own && $0.member.number != 0 }
        }
        return alarms.isEmpty ? nil : "Active Alarm(s): " + alarms.map { "\($0.kind.name) " }.joined()
    }

    private struct Row {
        var endpoint: String
        var time: String
        var error: String?
    }

    private func show(_ rows: [Row], _ context: CommandContext) throws(OutputClosed) {
        switch context.options.format {
        case .fields:
            var fields = ResponseFields()
            for row in rows {
                fields.add("Endpoint", quoted: row.endpoint)
                fields.add("Health", row.error == nil)
                fields.add("Took", row.time)
                fields.add("Error", row.error ?? "")
                fields.end()
            }
            try context.write(fields.lines)
        default:
            // etcdctl prints unhealthy endpoints to standard error. `holdfast` prints them to standard output, where existing scripts expect them.
            let isApart = context.dialect == .etcdctl
            func line(_ row: Row) -> String {
                row.error.map { "\(row.endpoint) is unhealthy: failed to commit proposal: \($0)" }
                    ?? "\(row.endpoint) is healthy: successfully committed proposal: took = \(row.time)"
            }
            if isApart, context.options.format == .simple {
                for row in rows where row.error != nil { context.note(line(row)) }
            }
            try context.show(
                Lines(rows.filter { !isApart || $0.error == nil }.map(line)),
                json: .array(
                    rows.map { row in
                        .members([
                            "endpoint": .text(row.endpoint), "health": .flag(row.error == nil),
                            "took": .text(row.time), "error": row.error.map { .text($0) },
                        ])
                    }),
                table: TextTable(
                    ["endpoint", "health", "took", "error"],
                    rows.map { [$0.endpoint, "\($0.error == nil)", $0.time, $0.error ?? ""] }, .right))
        }
    }
}

extension EndpointSurvey.Response {
    var failure: HoldfastError? {
        if case .failure(let error) = result { error } else { nil }
    }
}
