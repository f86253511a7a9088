internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands that list, and those that need root.
extension CommandWorkload {
    func list(_ worker: Worker) -> CommandLineCall {
        switch worker.draw(below: 4) {
        case 0:
            return CommandLineCall(["lease", "list"], formats: [.simple, .json]) { window, result in
                let listed =
                    result.format == .json
                    ? result.column("id", of: "leases.").compactMap { Int64($0) }
                    : result.output.split(separator: "\n").compactMap { Int64($0, radix: 16) }
                return window.moments.contains {
                    window.history?.leases(at: $0).map(\.rawValue).sorted() == listed.sorted()
                } ? [.done()] : []
            }
        case 3:
            guard worker.happens(oneIn: 2) else {
                return CommandLineCall(["alarm", "list"]) { _ in [.done()] }.inAllFormats
            }
            return CommandLineCall(["auth", "status"]) { window in
                let isOn = "\(window.history?.hasAuthentication(for: nil, in: window.moments) == false)"
                return [.done(json: ["enabled": isOn], table: ["0.enabled": isOn])]
            }.inAllFormats
        case 1:
            let (prefix, owner, limit) = (
                worker.pick(["", "ann"]), worker.pick([nil, "x"]), worker.pick([nil, 1, 2])
            )
            let flags =
                (prefix.isEmpty ? [] : ["--prefix", prefix]) + (owner.map { ["--owner", $0] } ?? [])
                + (limit.map { ["--limit", "\($0)"] } ?? [])
            return CommandLineCall(["unique", "list", Self.namespace] + flags) { window in
                let lists = window.claims(in: Self.namespace).map { claims in
                    claims.filter {
                        $0.name.value.starts(with: prefix.utf8)
                            && $0.record.owner.string == owner ?? $0.record.owner.string
                    }
                    .prefix(limit ?? .max).map(\.json)
                }
                // The command's pages may be from different moments.
                guard Set(lists).count == 1, !window.lacks(ClaimName.namespaceKey(Array(Self.namespace.utf8))) else {
                    return nil
                }
                let (text, values) = (
                    lists[0].map { "\($0["value"] ?? ""), \($0["owner"] ?? "")\n" }.joined(),
                    [String: String].list(lists[0])
                )
                return [.done(text, json: values.below("claims"), table: values)]
            }
        default:
            let lease = MVCC.LeaseID(draw.lease(worker))
            let arguments = ["lease", "timetolive", String(lease.rawValue, radix: 16), "--keys"]
            return CommandLineCall(arguments, formats: [.simple]) { window, result in
                guard !result.output.isEmpty else { return window.lacks(lease) ? [.failed] : [] }
                let listed = result.output.split(separator: "\n").dropFirst().map { Array($0.utf8) }
                let keys = window.history?.keys
                return window.revisions.contains {
                    keys?.list(.all, at: $0).filter { $0.lease == lease }.map(\.key) == listed
                } ? [.done()] : []
            }
        }
    }

    /// A random administrative command. Its result must match that of the log entry that it should produce.
    func administer(_ worker: Worker) -> CommandLineCall {
        func call(_ arguments: [String], meaning expected: Command) -> CommandLineCall {
            call(arguments, where: { $0 == expected })
        }
        func call(_ arguments: [String], where isMeant: @escaping (Command) -> Bool) -> CommandLineCall {
            CommandLineCall(arguments, changesData: true) { window in
                window.applied.filter { isMeant($0.command) }.map { _, outcome in
                    switch outcome.result {
                    case .success(.rejected), .success(.denied), .failure: .failed
                    case .success: .done()
                    }
                }
            }
        }
        let (role, key) = (RoleName("commands"), draw.key(worker))
        switch worker.draw(below: 6) {
        case 0:
            let revision = worker.drawRevision()
            return call(
                ["compaction", "\(revision)"], meaning: .compact(Compaction(revision: MVCC.Revision(revision))))
        case 1:
            var quota = QuotaUpdate(.prefix(Array("commands-unused/".utf8)))
            (quota.keys, quota.bytes, quota.writesPerSecond) = (
                worker.pick([1, 7]), worker.pick([100, 5_000]), worker.pick([20, 30])
            )
            let limits = zip(["keys", "bytes", "writes"], [quota.keys, quota.bytes, quota.writesPerSecond]).map {
                "--\($0)=\($1 ?? 0)"
            }
            return call(
                ["quota", "set", "prefix", "commands-unused/"] + limits,
                where: { [quota] in $0 == .policy(.updateQuota(quota)) })
        case 2: return call(["role", "add", role.text], meaning: .auth(.addRole(role)))
        default:
            let (word, access) = worker.pick([
                ("read", KeyPermission.Access.read), ("write", .write), ("readwrite", .readWrite),
            ])
            let bytes = Array(key.utf8)
            let choices: [([String], MVCC.KeyRange)] = [
                ([], MVCC.KeyRange(key: bytes)), (["--prefix"], .prefix(bytes)), (["--from-key"], .from(bytes)),
                (["d"], MVCC.KeyRange(key: bytes, end: Array("d".utf8))),
            ]
            let (flags, range) = worker.pick(choices)
            guard worker.happens(oneIn: 3) else {
                return call(
                    ["role", "grant-permission", role.text, word, key] + flags,
                    meaning: .auth(.grantPermission(KeyPermission(access, range), to: role)))
            }
            return call(
                ["role", "revoke-permission", role.text, key] + flags,
                meaning: .auth(.revokePermission(range, from: role)))
        }
    }
}
