package import CommandCore
internal import Holdfast
internal import JSON

/// `unique claim`: claims a unique value for an owner.
package struct UniqueClaimCommand: ClientCommand {
    private static let time = Flag(
        "for", .duration, "release the name after this time, unless a later claim with --confirm keeps it")
    private static let mustConfirm = Flag("confirm", "keep a name that was claimed with --for; fails if it has expired")
    private static let metadata = Flag(
        "metadata", .text("TEXT"), "text to store with the name; \"\" erases it (default: unchanged)")
    private static let others = Flag(
        "and", pairs: "NAMESPACE=NAME", "also claim this name, with the same owner and flags; may be repeated")
    private static let writes = Flag("put", pairs: "KEY=VALUE", "also set this key; may be repeated")

    static let entry = CommandEntry(
        "claim", ["NAMESPACE", "NAME", "OWNER"], "claim a name for an owner, unless another owner has it",
        details: """
            OWNER is any text, such as the ID of an account. The first claim gets the name. Prints its fencing token: if HOLDFAST_FENCE has this token, the cluster
            rejects writes of `holdfast` commands once the name has another owner. If another owner has the name already, the exit code is 1.
            With --and or --put, all names are claimed and all keys are set in one atomic step, or nothing is changed. Each name has a line with its token.
            """,
        flags: [others, writes, time, mustConfirm, WriteFlags.lease, metadata, WriteFlags.requestID],
        examples: [
            .init("unique claim users ann account-7", "keep the name until it is released"),
            .init(
                "unique claim users ann 7 --and emails=ann@example.com --put accounts/7=Ann", "sign up: all or nothing"),
            .init("unique claim users ann account-7 --for 15m", "reserve it while a user fills in a form"),
            .init("unique claim users ann account-7 --confirm", "keep it when the form is submitted"),
        ]
    ) { line throws(UsageError) in try UniqueClaimCommand(line) }

    let namespace: String
    let value: String
    let owner: String
    let time: Duration?
    let lease: LeaseID?
    let mustConfirm: Bool
    let metadata: Value?
    let others: [(name: String, value: String)]
    private(set) var writes: [(key: Key, value: Value)] = []
    let requestID: RequestID?

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        requestID = try line.value(of: WriteFlags.requestID)
        try line.reject([Self.mustConfirm, Self.metadata])
        try line.reject([Self.mustConfirm, WriteFlags.requestID])
        (namespace, value, owner) = (line.words[0], line.words[1], line.words[2])
        try line.reject([Self.mustConfirm, Self.others])
        try line.reject([Self.mustConfirm, Self.writes])
        others = try line.value(of: Self.others) ?? []
        try UniqueCommands.checkEncoding(line, of: [value, owner] + others.map(\.value))
        time = try line.value(of: Self.time)
        lease = try line.value(of: WriteFlags.lease) ?? nil
        mustConfirm = try line.has(Self.mustConfirm)
        metadata = try line.bytes(of: Self.metadata).map { Value($0) }
        for (key, value) in try line.value(of: Self.writes) ?? [] {
            writes.append((Key(try line.bytes(key)), Value(try line.bytes(value))))
        }
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        guard others.isEmpty, writes.isEmpty else { return try await claimAll(in: context) }
        let claim = try await context.withClient { client in try await self.claim(client.uniqueNames(in: namespace)) }
        try context.show(
            Lines("\(claim.token)"), json: claim.json, table: TextTable(Claim.titles, [claim.cells]))
        return .done
    }

    private func claimAll(in context: CommandContext) async throws -> ExitCode {
        let requests = ([(name: namespace, value: value)] + others).map { namespace, value in
            var request = ClaimRequest(
                value, in: namespace, for: owner, lease: lease, lasting: time, metadata: metadata ?? "")
            request.replacesMetadata = metadata?.bytes.isEmpty == true
            return request
        }
        let outcome = try await context.withClient { client in
            try await client.claimAll(requests, id: requestID) { for (key, value) in writes { $0.put(key, value) } }
        }
        switch outcome {
        case .granted(let claims):
            let lines = Lines(claims.map { "\($0.token)" })

            try context.show(
                lines, json: .members(["claims": .array(claims.map(\.json))]),
                table: TextTable(Claim.titles, claims.map(\.cells)))
            return .done
        case .taken(let taken):
            let reasons = taken.map { "\($0.value) is taken in \($0.namespace)" }
            throw CommandError("\(reasons.joined(separator: "; "))\nNothing was changed.")
        }
    }

    private func claim(_ names: UniqueNames) async throws -> Claim {
        if mustConfirm {
            guard let claim = try await names.confirm(value, of: owner, lease: lease, lasting: time) else {
                throw CommandError("invalid response from the member: the claim is missing in it")
            }
            return claim
        }
        switch try await names.claim(
            value, for: owner, lease: lease, lasting: time, replacingMetadata: metadata, id: requestID)
        {
        case .granted(let claim): return claim
        case .taken(let since):
            // The command fails either way. If the name cannot be read, only the reason stays general.
            let check = (try? await names.check([value]))?.first
            var reason = "belongs to another owner"
            if let other = check?.lookalike {
                reason = "looks like \(other.value), which is claimed"
            } else if case .taken(let own) = check?.state, own.owner == owner, own.token.number != since.number {
                reason = "looks like another claimed name in this spelling"
            }
            throw CommandError("\(value) \(reason) (since revision \(since))\nNothing was changed.")
        }
    }
}
