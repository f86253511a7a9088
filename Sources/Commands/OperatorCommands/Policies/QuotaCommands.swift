package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON

/// `quota`: limits for a prefix or a user.
package enum QuotaCommands {
    private static let keys = Flag(
        "keys", .number(in: 0...Int.max), "maximum number of keys with the prefix; 0 removes the limit")
    private static let bytes = Flag(
        "bytes", .number("BYTES", in: 0...Int.max), "maximum size of these keys and their values; 0 removes the limit")
    private static let writes = Flag(
        "writes", .number(in: 0...Int.max), "maximum number of writes per second at each member; 0 removes the limit")
    private static let watchers = Flag(
        "watchers", .number(in: 0...Int.max), "maximum number of watchers at each member; 0 removes the limit")

    package static let group = CommandEntry(
        group: "quota", "limit what a prefix or a user may use",
        [
            CommandEntry(
                "set", ["prefix|user", "NAME"], "set limits of a prefix or a user",
                details:
                    "The quota of a prefix counts the keys, topics, names, groups and locks whose names begin with it. Limits that are not given do not change. Keys have no owner, so --keys and --bytes are only for a prefix.",
                flags: [keys, bytes, writes, watchers],
                examples: [.init("quota set prefix team-a/ --keys 10000 --writes 500", "limit one tenant")]
            ) { line throws(UsageError) in
                let limits = try [keys, bytes, writes, watchers].map { flag throws(UsageError) in
                    try line.value(of: flag).map { UInt64($0) }
                }
                guard limits.contains(where: { $0 != nil }) else {
                    throw line.problem("give at least one of --keys, --bytes, --writes and --watchers")
                }
                let quota = try subject(line)
                return change(quota, "set") { try await update(quota, limits, $0) }
            },
            CommandEntry(
                "list", [], "show the quotas and their use",
                examples: [.init("quota list", "which tenant is near its limits")]
            ) { _ throws(UsageError) in QuotaListCommand() },
            CommandEntry(
                "delete", ["prefix|user", "NAME"], "remove the limits of a prefix or a user",
                examples: [.init("quota delete prefix team-a/", "remove them")]
            ) { line throws(UsageError) in
                let quota = try subject(line)
                return change(quota, "deleted") { _ = try await $0.change(.quotasSet, quota) }
            },
            CommandEntry(
                "clear",
                ["client-ids|request-ids|tokens|audit|waiting-calls|registry-history|fences|sequences", "[USER]"],
                "empty a table that all users share, or a user's part of it",
                details:
                    """
                    What clearing a table means for clients:
                      client-ids, request-ids   a retry is not executed, and its outcome is unknown
                      tokens                    users must log in again
                      waiting-calls             the waiting calls at the member that responds end with UNAVAILABLE
                      fences                    a deleted fence accepts stale fencing tokens
                      sequences                 a deleted sequence returns its numbers again

                    For fences and sequences, give a prefix of their names instead of USER. It may match up to 20,000.
                    """,
                examples: [.init("quota clear client-ids ann", "remove the IDs that a faulty job has left")]
            ) { line throws(UsageError) in
                var request = ClearTableRequest()
                (request.table, request.user) = (line.words[0], line.word(1) ?? "")
                guard line.word(1) != "" else { throw line.problem("USER is empty; leave it out for all users") }
                return ChangeCommand { [request] client in
                    _ = try await client.change(.quotasClear, request)
                    let namesUser = !request.user.isEmpty && !["fences", "sequences"].contains(request.table)
                    return "cleared \(request.table)" + (namesUser ? await remark(onUser: request.user, client) : "")
                }
            },
        ])

    private static func subject(_ line: ParsedArguments) throws(UsageError) -> TenantQuota {
        var quota = TenantQuota()
        switch line.words[0] {
        case "prefix": quota.prefix = try line.bytes(1)
        case "user" where !line.words[1].isEmpty: quota.user = line.words[1]
        default: throw line.problem("use `prefix PREFIX` or `user NAME`")
        }
        return quota
    }

    /// - Parameter limits: in the order of their flags; nil for those that do not change.
    private static func update(_ subject: TenantQuota, _ limits: [UInt64?], _ client: HoldfastClient) async throws {
        var quota = subject
        quota.keys = limits[0] ?? 0
        quota.bytes = limits[1] ?? 0
        quota.writesPerSecond = limits[2] ?? 0
        quota.watchers = limits[3] ?? 0
        var request = UpdateQuotaRequest()
        request.quota = quota
        request.clear = zip(["keys", "bytes", "writes_per_second", "watchers"], limits).filter { $1 == 0 }.map(\.0)
        _ = try await client.change(.quotasUpdate, request)
    }

    private static func change(
        _ quota: TenantQuota, _ done: String, _ write: @escaping @Sendable (HoldfastClient) async throws -> Void
    ) -> ChangeCommand {
        ChangeCommand { client in
            try await write(client)
            return "the quota of \(quota.subjectText) is \(done)"
                + (quota.user.isEmpty ? "" : await remark(onUser: quota.user, client))
        }
    }

    /// A remark if no user has this name, which may be a typing error. It is no error, because the user may be added later.
    private static func remark(onUser name: String, _ client: HoldfastClient) async -> String {
        let known: AuthUserListResponse? = try? await client.ask(.userList, AuthUserListRequest())
        return known?.users.contains(name) == false ? ", but no user has the name \(UsageError.quoted(name))" : ""
    }
}

package struct QuotaListCommand: ClientCommand {
    package func run(in context: CommandContext) async throws -> ExitCode {
        let response: TenantQuotas = try await context.withClient { try await $0.ask(.quotasList, PolicyListRequest()) }
        let table = TextTable(
            ["quota of", "keys", "bytes", "writes/s", "watchers", "rejected"],
            response.quotas.map { quota in
                func use(_ used: UInt64, _ limit: UInt64) -> String {
                    !quota.user.isEmpty ? "-" : limit == 0 ? "\(used)" : "\(used) of \(limit)"
                }
                return [quota.subjectText, use(quota.usedKeys, quota.keys), use(quota.usedBytes, quota.bytes)]
                    + [quota.writesPerSecond, quota.watchers].map { $0 == 0 ? "-" : "\($0)" } + ["\(quota.rejected)"]
            })
        let objects: [JSONValue] = response.quotas.map { quota in
            .members([
                "prefix": quota.user.isEmpty ? .bytes(quota.prefix) : nil,
                "user": quota.user.isEmpty ? nil : .text(quota.user),
                "keys": .unsigned(quota.keys), "bytes": .unsigned(quota.bytes),
                "writes_per_second": .unsigned(quota.writesPerSecond),
                "watchers": .unsigned(quota.watchers), "used_keys": .unsigned(quota.usedKeys),
                "used_bytes": .unsigned(quota.usedBytes),
                "rejected": .unsigned(quota.rejected),
            ])
        }
        try context.show(table.lines, json: .array(objects), table: table)
        return .done
    }
}

extension TenantQuota {
    fileprivate var subjectText: String {
        user.isEmpty ? "prefix \(Escapes.quoted(prefix))" : "user \(Escapes.quoted(Array(user.utf8)))"
    }
}
