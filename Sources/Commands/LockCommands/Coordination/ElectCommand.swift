internal import ChildPrograms
package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `elect`: runs a program while this process is the winner of an election, or prints the winner.
package struct ElectCommand: SupervisingCommand {
    private static let isObserver = Flag(
        "observe", "print the winner's value, now and when it changes; a winner that resigns at once may be left out")
    private static let isListener = Flag(
        "listen", letter: "l", "like --observe, but print the winner's key and value, as etcdctl does")

    package static let entry = CommandEntry(
        "elect", ["ELECTION", "[VALUE]"], child: .perhaps,
        "run a program while this process is the winner of an election, or print the winner",
        details: """
            Each process is a candidate. One of them is the winner, and runs its program. The others wait in order, also through outages.
            Other clients can read the winner's VALUE, for example its address. `etcdctl elect` takes part in the same elections.

            The program gets HOLDFAST_ELECTION_NAME, HOLDFAST_FENCE and HOLDFAST_ELECTION_TOKEN, the fencing token. It is stopped before another candidate can win.
            If it fails --health or reaches --max-hold, the winner resigns and exits with 1. To remove a winner that hangs, run `holdfast lock --break ELECTION`.
            """,
        flags: [
            isObserver, isListener, SupervisedProgram.timeToLiveFlag, SupervisedProgram.graceFlag,
            SupervisedProgram.daemonsFlag,
            SupervisedProgram.lockDelayFlag, SupervisedProgram.maxHoldFlag,
        ] + SupervisedProgram.healthFlags,
        examples: [
            .init(
                "elect scheduler 10.0.0.7:8080 -- ./scheduler",
                "start this on each machine: one runs the scheduler, the others wait"),
            .init("elect --observe scheduler", "print the address of the winner, now and after each change"),
        ]
    ) { line throws(UsageError) in try ElectCommand(line) }

    let election: Key
    /// The value to announce as the winner; nil for observing only.
    let value: Value?
    let isListener: Bool
    let program: SupervisedProgram

    init(_ line: ParsedArguments) throws(UsageError) {
        election = Key(try line.bytes(0))
        guard !election.bytes.isEmpty else { throw line.problem("ELECTION is empty") }
        program = try SupervisedProgram(line, .once)
        isListener = try line.has(Self.isListener)
        let isObserver = try line.has(Self.isObserver)
        if isListener || isObserver {
            guard line.words.count == 1, line.child.isEmpty else {
                throw line.problem("--\(isListener ? "listen" : "observe") cannot be used with VALUE or a program")
            }
            value = nil
        } else {
            guard line.words.count == 2 else {
                throw line.problem("missing VALUE; to print the winner, use --observe")
            }
            value = Value(try line.bytes(1))
        }
    }

    package var runsPrograms: Bool { value != nil }

    package var formats: [OutputFormat] { isListener || value != nil ? OutputFormat.allCases : OutputFormat.common }

    package func run(in context: CommandContext) async throws -> ExitCode {
        guard let value else { return try await observe(context) }
        return try await program.hold("the winner's place in election \(election)", in: context) {
            Acquisition(.election(election, announcing: value))
        } _: {
            try await work($0, $1, context)
        }
    }

    private func work(_ hold: Hold, _ attempt: ProgramRunner.Attempt, _ context: CommandContext) async throws -> Int32 {
        let (token, session) = (hold.tokens[0], hold.session)
        if program.command.isEmpty {
            if let key = hold.key, context.dialect == .etcdctl || !OutputFormat.common.contains(context.options.format)
            {
                try await context.showKey(key, session)
            } else {
                let name = context.notation.text(key: election.bytes)
                try context.show(
                    Lines("\(token.number)"),
                    json: .members([
                        "election": .bytes(election.bytes), "token": .number(token.number), "fence": .text("\(token)"),
                        "lease": .text("\(session.lease)"),
                    ]),
                    table: TextTable(["election", "token", "lease"], [[name, "\(token.number)", "\(session.lease)"]]))
            }
        }
        let variables = [
            "HOLDFAST_ELECTION_NAME": context.options.notation.text(election.bytes),
            "HOLDFAST_ELECTION_TOKEN": "\(token.number)",
            FencingToken.variable: context.fenceText(adding: token),
        ]
        return try await attempt.run(variables: variables)
    }

    private func observe(_ context: CommandContext) async throws -> ExitCode {
        let notation = context.notation
        try await context.withClient { client in
            try await client.withLeaders(of: election) { leaders in
                var shownRevision: Int64?
                for try await leader in leaders {
                    guard !isListener else {
                        guard let leader else { continue }
                        var found = try await key(of: leader, client)
                        if context.dialect == .etcdctl { (found.count, found.more) = (0, false) }
                        // This read may already have the next change.
                        defer { shownRevision = found.kvs.first?.modRevision }
                        if let candidate = found.kvs.first, candidate.modRevision != shownRevision {
                            try context.show(found, notation.lines(found.kvs), table: notation.table(found.kvs))
                        }
                        continue
                    }
                    guard let leader else {
                        // Standard output contains only values, because any other text could be mistaken for one.
                        if context.options.format == .json {
                            try context.write(Lines(#"{"leader":null}"#))
                        } else {
                            context.note("no winner in election \(notation.text(key: election.bytes))")
                        }
                        continue
                    }
                    var line = Lines()
                    line.add(notation.write(leader.value.bytes))
                    try context.show(
                        line,
                        json: .members([
                            "leader": .members(["value": .bytes(leader.value.bytes), "token": .number(leader.token)])
                        ]),
                        table: TextTable(
                            ["winner", "token"], [[notation.text(leader.value.bytes), "\(leader.token)"]]))
                }
            }
        }
        return .done
    }

    /// Older keys belong to elections with nested names.
    private func key(of leader: Leader, _ client: HoldfastClient) async throws(HoldfastError) -> RangeResponse {
        let prefix = election.bytes + [UInt8(ascii: "/")]
        var request = RangeRequest(key: prefix, rangeEnd: prefix.dropLast() + [UInt8(ascii: "/") + 1])
        (request.sortTarget, request.sortOrder, request.limit) = (.create, .ascend, 1)
        (request.minCreateRevision, request.maxCreateRevision) = (leader.token, leader.token)
        return try await client.ask(.kvRange, request)
    }
}
