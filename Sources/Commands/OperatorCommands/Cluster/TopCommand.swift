package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LinuxSystem

/// `top`: the overview of the web page, in a terminal.
package struct TopCommand: ClientCommand {
    private static let isOnce = Flag("once", "print the overview once, as when the output is not a terminal")

    package static let entry = CommandEntry(
        "top", [], "show health, members and traffic, and update them every second",
        details:
            "Ends with q or Ctrl-C. If a member stops responding, it continues with another one of --endpoints. The web page at a member's client URL shows the same, and the data too.",
        flags: [isOnce],
        examples: [.init("top --once", "print the overview")]
    ) { line throws(UsageError) in TopCommand(isOnce: try line.has(isOnce)) }

    let isOnce: Bool

    private static let clearScreen = Array("\u{1B}[H\u{1B}[2J".utf8)
    private static let chartSamples = 60
    private static let eventsShown = 5

    package func run(in context: CommandContext) async throws -> ExitCode {
        let repeats = !isOnce && context.console.isTerminal(.output) && context.options.format != .json
        guard repeats else {
            let overview = try await context.withClient { try await Self.overview($0) }
            try context.show(Self.lines(overview), json: Self.json(overview), table: Self.members(overview))
            return .done
        }
        return try await context.interruption.cancelling {
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask { try await Self.showRepeatedly(in: context) }
                if context.console.isInputTyped, let keys = KeyPresses() {
                    group.addTask {
                        while !keys.take().contains(where: "qQ".utf8.contains) {
                            try await HoldfastClock().sleep(for: .milliseconds(50))
                        }
                    }
                }
                defer { group.cancelAll() }
                try await group.next()
                return .done
            }
        }
    }

    private static func showRepeatedly(in context: CommandContext) async throws {
        try await context.withClient { client in
            while true {
                let text: Lines
                do {
                    text = lines(try await overview(client))
                } catch let error as HoldfastError where [.unavailable, .timedOut].contains(error.code) {
                    text = Lines("No connection: \(error.message)")
                }
                guard context.console.write(clearScreen, .output) else { throw OutputClosed() }
                try context.write(text)
                try await HoldfastClock().sleep(for: .seconds(1))
            }
        }
    }

    static func overview(_ client: HoldfastClient) async throws -> ClusterOverview {
        try await client.inspect(.inspectCluster, InspectRequest())
    }

    static func lines(_ overview: ClusterOverview) -> Lines {
        var lines = Lines([VisibleText.cell(overview.summary)] + overview.findings.flatMap(\.lines))
        lines.add(members(overview).lines)
        let (recent, last) = (overview.traffic.suffix(chartSamples), overview.traffic.last ?? TrafficSample())
        func time(_ microseconds: UInt64) -> String { DurationText.go(.microseconds(microseconds)) }
        lines.add("requests \(chart(recent.map(\.requests))) \(last.requests)/s, \(last.failures)/s failed")
        lines.add(
            "p99      \(chart(recent.map(\.p99Microseconds))) \(time(last.p99Microseconds)), median \(time(last.p50Microseconds))"
        )
        for event in overview.events.suffix(eventsShown).reversed() {
            lines.add(
                "\(DurationText.age(of: event.unixMilliseconds / 1_000, at: overview.unixSeconds)) ago: \(VisibleText.cell(event.text))"
            )
        }
        return lines
    }

    private static func chart(_ values: [UInt64]) -> String {
        let (bars, highest) = (Array("▁▂▃▄▅▆▇█"), Double(max(values.max() ?? 0, 1)))
        return String(values.map { bars[Int((Double($0) / highest * 7).rounded())] }).padded(toRight: chartSamples)
    }

    private static func members(_ overview: ClusterOverview) -> TextTable {
        TextTable(
            ["name", "role", "term", "behind", "store", "disk free", "memory", "version"],
            overview.members.map { member in
                let figures = member.report.map { report in
                    ["\(report.term)", "\(member.entriesBehind)"]
                        + [report.storeBytes, report.diskFreeBytes, report.residentBytes].map {
                            ByteCount.text(Int64(clamping: $0))
                        }
                }
                return [member.name, member.role] + (figures ?? Array(repeating: "-", count: 5)) + [member.version]
            })
    }

    private static func json(_ overview: ClusterOverview) -> JSONValue {
        let members: [JSONValue] = overview.members.map { member in
            .members([
                "name": .text(member.name), "role": .text(member.role), "version": .text(member.version),
                "term": member.report.map { .unsigned($0.term) },
                "entries_behind": member.report.map { _ in .unsigned(member.entriesBehind) },
                "store_bytes": member.report.map { .unsigned($0.storeBytes) },
                "disk_free_bytes": member.report.map { .unsigned($0.diskFreeBytes) },
                "resident_bytes": member.report.map { .unsigned($0.residentBytes) },
                "memory_limit_bytes": member.report.map { .unsigned($0.memoryLimitBytes) },
            ])
        }
        let last = overview.traffic.last ?? TrafficSample()
        return .members([
            "severity": .text(overview.severity.name), "summary": .text(overview.summary),
            "findings": .array(overview.findings.map(\.json)),
            "members": .array(members), "requests_per_second": .unsigned(last.requests),
            "p99_microseconds": .unsigned(last.p99Microseconds),
        ])
    }
}

extension Finding {
    /// Each command ends a line of its own, so that it is easy to copy.
    var lines: [String] {
        ["\(severity == .ok ? "note" : severity.name): \(VisibleText.cell(text))"]
            + remedies.map { "  \(VisibleText.cell($0.text))" }
    }

    var rows: [[String]] { [[severity.name, text]] + remedies.map { ["", $0.text] } }

    var json: JSONValue {
        let commands: [JSONValue] = remedies.map {
            .members(["purpose": .text($0.purpose), "command": .text($0.command)])
        }
        return .members([
            "severity": .text(severity.name), "text": .text(text), "kind": kind.isEmpty ? nil : .text(kind),
            "since_unix_seconds": sinceUnixSeconds == 0 ? nil : .unsigned(sinceUnixSeconds),
            "remedies": commands.isEmpty ? nil : .array(commands),
        ])
    }
}

extension Remedy {
    fileprivate var text: String { "\(purpose): \(command)" }
}

extension Severity {
    var name: String { self == .ok ? "ok" : self == .warning ? "warning" : "critical" }
}
