package import CommandCore
internal import Holdfast
internal import JSON
internal import LinuxSystem

/// `relay`: copies a topic to another cluster.
package struct RelayCommand: TwoClusterCommand {
    private enum Goal: Equatable {
        case copy
        case wait(Int64)
        /// Nil to continue.
        case reset(Topic.Start?)
    }

    private static let from = Flag("from", .endpoints, "client addresses of the source (default: --endpoints)")
    private static let to = Flag("to", .endpoints, "client addresses of the destination")
    private static let into = Flag("into", .text("TOPIC"), "the topic in the destination (default: the same name)")
    private static let name = Flag(
        "name", .text("NAME"), "identifies the relay and its position (default: the topic in the destination)")
    private static let wait = Flag(
        "wait-for", .number(in: 1...Int.max), "copy nothing; exit when the message with offset N has been copied")
    private static let reset = Flag<Goal>(
        "reset",
        FlagValueType(placeholder: "continue|oldest|next|N", allowed: "continue, oldest, next or an offset") { text in
            text == "continue" ? .reset(nil) : Topic.Start(argument: text).map(Goal.reset)
        },
        "copy nothing; set the position of a relay that has stopped. Use continue after a restore, or after messages or the destination's topic were deleted"
    )

    package static let entry = CommandEntry(
        "relay", ["TOPIC"], "copy a topic to another cluster, each message exactly once, until Ctrl-C",
        details: """
            The relay stores its position in the destination, in the same transaction as the messages. So several relays may run at once, and after a restore of the destination
            a relay copies the lost messages again. A new relay starts with the oldest message, and creates the topic with the limits of the source. It waits through outages of both clusters.

            If the relay cannot continue without skipping or duplicating a message, it fails, and prints the --reset with which it can.
            The flags for TLS and users apply to the source; those that begin with --dest- apply to the destination.
            """,
        flags: [from, to, into, name, wait, reset] + DestinationCluster.flags,
        examples: [
            .init("relay orders --from 10.0.0.1:2379 --to 10.1.0.1:2379", "run it as a service"),
            .init(
                "relay orders --from 10.0.0.1:2379 --to 10.1.0.1:2379 --wait-for 17", "wait until message 17 is there"),
        ]
    ) { line throws(UsageError) in try RelayCommand(line) }

    private let topic: String
    private let target: String
    private let namesTarget: Bool
    private let name: String
    private let goal: Goal
    private let sourceEndpoints: [String]?
    private let destination: DestinationCluster

    package var changesData: Bool { if case .reset = goal { true } else { false } }

    init(_ line: ParsedArguments) throws(UsageError) {
        try line.reject([Self.wait, Self.reset])
        guard let endpoints = try line.value(of: Self.to) else {
            throw line.problem("missing --to: the client addresses of the destination")
        }
        (topic, destination) = (line.words[0], try DestinationCluster(endpoints, line))
        sourceEndpoints = try line.sourceEndpoints(Self.from)
        let target = try line.value(of: Self.into) ?? line.words[0]
        namesTarget = line.flags[Self.into.name] != nil
        (self.target, name) = (target, try line.value(of: Self.name) ?? target)
        guard !name.isEmpty else { throw line.problem("the name of the relay is empty") }
        let offset = try line.value(of: Self.wait)
        goal = try line.value(of: Self.reset) ?? offset.map { .wait(Int64($0)) } ?? .copy
    }

    private var grants: String {
        "A relay needs `role grant-permission ROLE readwrite --consume \(ShellWord.quoted(topic))` and `role grant-permission ROLE read holdfast/relays/ --prefix` in the source. In the destination it needs readwrite "
            + "for the key \(ShellWord.quoted("holdfast/relays/\(name)")) and for --topic \(ShellWord.quoted(target))."
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        do {
            try await pursueGoal(context)
        } catch let error as HoldfastError where error.code == .permissionDenied {
            throw Self.failure(error, grants)
        } catch let error as HoldfastError where error.isLoginFailure {
            throw Self.failure(error, "Log in to the source with --user, and to the destination with --dest-user.")
        }
        return .done
    }

    private static func failure(_ error: HoldfastError, _ advice: String) -> CommandError {
        CommandError("\(error.codeAndMessage)\(error.clusterRole.map { " (at \($0))" } ?? "")\n\(advice)")
    }

    private func pursueGoal(_ context: CommandContext) async throws {
        var (first, other) = (context, context)
        other.options = try await destination.options(context)
        (first.options.clusterRole, other.options.clusterRole) = ("the source", "the destination")
        // A relay is also found by its name alone, whatever its target is.
        let known = namesTarget ? target : nil
        try await HoldfastClient.connected(with: try other.loggingConfiguration()) { destination in
            try await first.withClient(of: sourceEndpoints) { source in
                let relay = source.topic(topic).relay(to: destination, named: name)
                switch goal {
                case .copy: try await context.interruption.cancelling { try await copy(relay, context) }
                case .wait(let offset):
                    async let _ = reportMissingPosition(of: relay, context)
                    try await relay.wait(for: offset, into: known)
                case .reset(let start):
                    let isNew = try await relay.position() == nil
                    let offset = try await relay.reset(to: start, into: known)
                    if isNew { context.note("created relay \(name) in the destination") }
                    try context.show(
                        Lines("relay \(name): next offset \(offset)"),
                        json: .members(["relay": .text(name), "offset": .number(offset)]),
                        table: TextTable(["relay", "next offset"], [[name, "\(offset)"]]))
                }
            }
        }
    }

    private func copy(_ relay: TopicRelay, _ context: CommandContext) async throws {
        context.note("relaying topic \(topic) to topic \(target) of the destination, until Ctrl-C")
        async let _ = showProgress(of: relay, context)
        do {
            try await relay.copy(into: target)
        } catch let error as HoldfastError where error.code == .invalidArgument || error.isTooLarge {
            guard let offset = error.current else { throw error }
            throw Self.failure(
                error, "Raise --max-request-bytes in the destination, or skip the message with --reset \(offset + 1).")
        }
    }

    private func reportMissingPosition(of relay: TopicRelay, _ context: CommandContext) async throws {
        try await HoldfastClock().sleep(for: .seconds(2))
        guard try await relay.position() == nil else { return }
        context.note("waiting: relay \(name) has no position here yet; an existing one needs its --name or --into")
    }

    private func showProgress(of relay: TopicRelay, _ context: CommandContext) async throws {
        defer { context.showProgress("") }
        while context.console.isTerminal(.error) {
            try await HoldfastClock().sleep(for: .seconds(1))
            if let offset = try? await relay.position() { context.showProgress("next offset \(offset)") }
        }
    }
}
