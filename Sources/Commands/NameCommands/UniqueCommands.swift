package import CommandCore
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LinuxSystem

/// The group of `unique` commands, for values that can have only one owner.
package enum UniqueCommands {
    package static let group = CommandEntry(
        group: "unique", "claim names that have one owner each, such as user names",
        [
            UniqueClaimCommand.entry, UniqueGetCommand.entry, UniqueCheckCommand.entry, UniqueListCommand.entry,
            CommandEntry(
                "release", ["NAMESPACE", "NAME", "OWNER"], "release a name, so that others can claim it",
                examples: [.init("unique release users ann account-7", "fails if account-7 does not own it")]
            ) { line throws(UsageError) in
                let (names, value, owner) = (line.words[0], line.words[1], line.words[2])
                return ChangeCommand("\(value) released") {
                    try await $0.uniqueNames(in: names).release(value, of: owner)
                }
            },
            CommandEntry(
                "transfer", ["NAMESPACE", "NAME", "OWNER", "NEW-OWNER"], "transfer a name to another owner",
                details: "No other owner can claim it meanwhile. The claim keeps its lease, expiry and metadata.",
                examples: [.init("unique transfer users ann account-7 account-8", "from account-7 to account-8")]
            ) { line throws(UsageError) in
                let (names, value, owner, other) = (line.words[0], line.words[1], line.words[2], line.words[3])
                try checkEncoding(line, of: [other])
                return ChangeCommand { client in
                    let names = client.uniqueNames(in: names)
                    try await names.transfer(value, from: owner, to: other)
                    return await "\(value) belongs to \(other)" + remark(on: [value], in: names) { end(of: $0[0]) }
                }
            },
            CommandEntry(
                "rename", ["NAMESPACE", "NAME", "NEW-NAME", "OWNER"], "replace a name of an owner by another one",
                details:
                    "The claim keeps its lease, expiry and metadata. If another owner has NEW-NAME, the owner keeps NAME.",
                examples: [.init("unique rename users ann anna account-7", "claim anna and release ann in one step")]
            ) { line throws(UsageError) in
                let (names, value, other, owner) = (line.words[0], line.words[1], line.words[2], line.words[3])
                try checkEncoding(line, of: [other])
                return ChangeCommand { client in
                    let names = client.uniqueNames(in: names)
                    let claim = try await names.rename(value, to: other, of: owner)
                    return await "\(other) belongs to \(owner)"
                        + remark(on: [value, other], in: names) {
                            ($0[0].forms.first == claim?.normalized ? "" : "; \(value) released") + end(of: $0[1])
                        }
                }
            },
            UniqueBlockCommands.block, UniqueBlockCommands.unblock, UniqueBlocksCommand.entry,
            UniqueImportCommand.entry, UniqueExportCommand.entry, UniqueConfigureCommand.entry,
            UniqueNamespacesCommand.entry, remove, UniqueAllocateCommand.entry,
        ])

    /// Bytes that are not UTF-8 arrive as U+FFFD, so that different words would be one.
    static func checkEncoding(_ line: ParsedArguments, of words: [String]) throws(UsageError) {
        guard let word = words.first(where: { $0.unicodeScalars.contains("\u{FFFD}") }) else { return }
        throw line.problem(
            "\(UsageError.quoted(word)) is not valid UTF-8: check the encoding of your terminal or script")
    }

    /// What to add to the report of a change that was made, so an error must not fail the command. Empty without permission to read.
    static func remark(on values: [String], in names: UniqueNames, _ text: ([UniqueNames.Check]) -> String) async
        -> String
    {
        do { return text(try await names.check(values)) } catch {
            return error.kind == .permissionDenied ? "" : "; cannot read its state afterwards: \(error.message)"
        }
    }

    /// The owner may not expect that its claim ends.
    private static func end(of check: UniqueNames.Check) -> String {
        guard check.isTemporary, case .taken(let claim) = check.state else { return "" }
        let end = claim.lease.map { "ends with lease \($0)" } ?? "is only reserved"
        return "; it \(end), unless `unique claim --confirm` keeps it"
    }

    private static let force = Flag("force", "also delete its names, blocks and quarantines")

    private static let remove = CommandEntry(
        "remove", ["NAMESPACE"], "delete a namespace that has no names", flags: [force],
        examples: [
            .init("unique remove trial", "fails if it has names, blocks or quarantines"),
            .init("unique remove trial --force", "cannot be undone; `unique export` makes a copy"),
        ]
    ) { line throws(UsageError) in
        var request = RemoveNamespaceRequest()
        (request.name, request.force) = (line.words[0], try line.has(force))
        return ChangeCommand("namespace \(request.name) removed") { [request] client in
            do throws(HoldfastError) {
                _ = try await client.change(.uniqueRemove, request)
            } catch {
                guard error.code == .exists else { throw error }
                throw CommandError(
                    "namespace \(request.name) has names, blocks or quarantines. To delete them too, add --force.\nNothing was changed."
                )
            }
        }
    }
}

/// `unique get`: prints the owner of a value.
package struct UniqueGetCommand: CheckingCommand {
    static let entry = CommandEntry(
        "get", ["NAMESPACE", "NAME"], "print the owner of a name",
        details: "If the name has no owner, the reason is printed to standard error, and the exit code is 1.",
        examples: [
            .init("unique get users ann", "the owner"),
            .init("unique get users ann -w json", "with its fencing token, or whether it can be claimed"),
        ]
    ) { line throws(UsageError) in UniqueGetCommand(namespace: line.words[0], value: line.words[1]) }

    let namespace: String
    let value: String

    package func run(in context: CommandContext) async throws -> ExitCode {
        let check = try await context.withClient { try await $0.uniqueNames(in: namespace).check([value])[0] }
        if case .taken(let claim) = check.state, claim.owner.isEmpty {
            let rules = ByteNotation.hex.text(Array("\0holdfast/unique/n/\(namespace)".utf8))
            throw CommandError(
                "\(value) is taken, and namespace \(namespace) shows its owner only to users that may change the rules. To see whether a name is free, use `holdfast unique check`.\n"
                    + "To let a role see the owners, and change the rules: holdfast role grant-permission ROLE readwrite --hex \(rules)"
            )
        }
        let (name, text, claim): (String, String, Claim?) =
            switch check.state {
            case .taken(let claim): ("taken", "", claim)
            case .free: ("free", "\(value) has no owner", nil)
            case .blocked: ("blocked", "\(value) has no owner: \(check.blockText)", nil)
            case .unfit(let reason): ("unfit", "\(value) cannot be claimed: \(reason)", nil)
            }
        var lines = Lines()
        if let claim { lines.add(Array(claim.owner.utf8)) }
        try context.show(
            lines, json: .members(["state": .text(name), "claim": claim?.json]),
            table: TextTable(["state"] + Claim.titles, [[name] + (claim?.cells ?? [value, "", "", ""])]))
        if claim == nil { context.note("holdfast unique get: \(text)") }
        return claim == nil ? .failed : .done
    }
}

/// `unique namespaces`: lists the namespaces, or prints the policy of one.
package struct UniqueNamespacesCommand: ClientCommand {
    static let entry = CommandEntry(
        "namespaces", ["[NAMESPACE]"], "list all namespaces, or print the rules of one",
        examples: [
            .init("unique namespaces", "one on each line"),
            .init("unique namespaces users", "the rules of users, by the flags of `unique configure`"),
        ]
    ) { line throws(UsageError) in UniqueNamespacesCommand(name: line.word(0)) }

    let name: String?

    package func run(in context: CommandContext) async throws -> ExitCode {
        let found = try await context.withClient { client in
            guard let name else { return try await client.namespaces() }
            guard let found = try await client.uniqueNames(in: name).definition() else {
                throw CommandError(
                    "namespace \(name) does not exist. Create it with: holdfast unique configure \(ShellWord.quoted(name))"
                )
            }
            return [found]
        }
        try context.show(
            Lines(name == nil ? found.map(\.name) : found.flatMap { $0.rules.map { "\($0): \($1)" } }),
            json: .members(["namespaces": .array(found.map(\.json))]),
            table: TextTable(
                ["namespace", "claims", "rules"],
                found.map {
                    [$0.name, "\($0.claims)", $0.rules.dropFirst().map { "\($0) \($1)" }.joined(separator: "; ")]
                }))
        return .done
    }
}

/// `unique list`: lists the claimed values.
package struct UniqueListCommand: ClientCommand {
    private static let prefix = Flag("prefix", .text("TEXT"), "only names whose normalized form begins with TEXT")
    private static let owner = Flag(
        "owner", .text("OWNER"), "only names of this owner; requires `unique configure --index-owners`")
    private static let limit = Flag("limit", .number(in: 1...Int.max), "maximum number of names (default: no limit)")

    static let entry = CommandEntry(
        "list", ["NAMESPACE"], "list names with their owners", flags: [prefix, owner, limit],
        examples: [
            .init("unique list users --prefix an", "names that begin with an"),
            .init("unique list users --owner account-7 -w table", "all names of account-7"),
        ]
    ) { line throws(UsageError) in
        UniqueListCommand(
            namespace: line.words[0], prefix: try line.value(of: prefix) ?? "", owner: try line.value(of: owner),
            limit: try line.value(of: limit) ?? .max)
    }

    let namespace: String
    let prefix: String
    let owner: String?
    let limit: Int

    package func run(in context: CommandContext) async throws -> ExitCode {
        let claims = try await context.withClient { client in
            try await client.uniqueNames(in: namespace).list(beginningWith: prefix, of: owner, limit: limit)
        }
        try context.show(
            Lines(claims.lazy.map { "\($0.value), \($0.owner)" }),
            json: .members(["claims": .array(of: claims) { $0.json }]),
            table: TextTable(Claim.titles, claims.map(\.cells)))
        return .done
    }
}

/// `unique allocate`: takes numbers from a sequence.
package struct UniqueAllocateCommand: ClientCommand {
    private static let count = Flag("count", .number(in: 1...1_000_000), "how many numbers, up to 1000000 (default: 1)")

    static let entry = CommandEntry(
        "allocate", ["SEQUENCE"], "print the next number of a sequence",
        details:
            "A sequence begins with 1 when it is first used. No number is printed twice, except for a retry with --request-id.",
        flags: [count, WriteFlags.requestID],
        examples: [
            .init("unique allocate invoices", "one number"),
            .init("unique allocate invoices --count 3", "three in a row, one on each line"),
        ]
    ) { line throws(UsageError) in
        UniqueAllocateCommand(
            sequence: line.words[0], count: try line.value(of: count) ?? 1,
            requestID: try line.value(of: WriteFlags.requestID))
    }

    let sequence: String
    let count: Int
    let requestID: RequestID?

    package var changesData: Bool { true }

    package func run(in context: CommandContext) async throws -> ExitCode {
        var request = AllocateRequest()
        (request.sequence, request.count) = (sequence, UInt64(count))
        let first = try await context.withClient { try await $0.change(.uniqueAllocate, request, id: requestID).first }
        try context.show(
            Lines((first..<first + request.count).lazy.map { "\($0)" }),
            json: .members(["first": .number(Int64(clamping: first)), "count": .number(count)]),
            table: TextTable(["first", "last"], [["\(first)", "\(first + request.count - 1)"]]))
        return .done
    }
}
