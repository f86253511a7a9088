package import CommandCore
package import EtcdAPI
package import Holdfast
internal import LinuxSystem

/// A topic, lock or other named thing, and the key ranges that a role needs in order to use it.
package struct ProtectedResource: Hashable, Sendable {
    /// Tenants, queues, feeds and consumers come first, because their permissions include those of other kinds.
    package enum Kind: String, CaseIterable, Sendable {
        case tenant, queue, feed, consume, topic, lock, namespace, group, fence

        /// Whether it has a form with `--prefix`.
        var takesPrefix: Bool { self != .consume && self != .tenant }

        var flag: Flag<String> {
            let what =
                switch self {
                case .tenant:
                    "all keys, queues, topics, names, groups, locks and fences with this prefix; write allows creating them"
                case .namespace: "the unique names of this namespace; write does not allow changing its rules"
                case .group: "this partition group"
                case .feed: "the position and the lock of this feed; its keys need a permission of their own"
                case .consume:
                    "the consumers of this topic: they read and commit, but cannot publish, configure or delete"
                case .fence: "the fence of this external resource"
                case .queue, .topic, .lock: "this \(rawValue)"
                }
            return Flag(rawValue, .text(self == .tenant ? "PREFIX" : "NAME"), "instead of KEY: \(what)")
        }
    }

    package var kind: Kind
    package var name: [UInt8]
    /// Whether it stands for all whose names begin so.
    package var isPrefix = false

    package init(kind: Kind, name: [UInt8], isPrefix: Bool = false) {
        self.kind = kind
        self.name = name
        self.isPrefix = isPrefix
    }

    static let flags: [any FlagDescription] = Kind.allCases.map(\.flag)

    /// For example `topic events`.
    func description(_ notation: ByteNotation) -> String {
        if kind == .consume { return "consumers of topic \(notation.text(key: name))" }
        guard isPrefix else { return "\(kind.rawValue) \(notation.text(key: name))" }
        let things = kind == .queue ? "keys and queues" : "\(kind.rawValue)s"
        return name.isEmpty ? "all \(things)" : "\(things) with prefix \(notation.text(key: name))"
    }

    /// Why it can only be revoked; nil if it can be granted. No range has the items of several queues and no other keys.
    func grantProblem(_ access: Permission.Kind) -> String? {
        guard kind == .queue, isPrefix else { return nil }
        let prefix = String(decoding: name, as: UTF8.self)
        return "--queue with --prefix would grant all keys with that prefix, because items are ordinary keys. "
            + "Grant each queue by its name. If the role may have all those keys, grant `\(access.name) \(ShellWord.quoted(prefix)) --prefix` "
            + "and `\(access.name) --lock \(ShellWord.quoted("holdfast/queues/" + prefix)) --prefix`"
    }

    /// The permissions for this access. The first one identifies the resource.
    func permissions(_ access: Permission.Kind) -> [Permission] {
        func key(_ before: String, _ after: String = "") -> Key {
            Key(Array(before.utf8) + name + Array((isPrefix ? "" : after).utf8))
        }
        func single(_ key: Key) -> KeyRange { isPrefix ? .prefix(key) : .key(key) }
        func allow(_ range: KeyRange, _ kind: Permission.Kind = access) -> Permission {
            Permission(kind: kind, key: range.bounds.key, rangeEnd: range.bounds.end)
        }
        let lock = "\0holdfast/lock/"
        return switch kind {
        // No range is one of another kind, whose grant or revocation would replace it.
        case .tenant:
            [allow(.key(key("\0holdfast/tenant/")))]
                + rangesOfTenant.map { allow($0) }.flatMap { whole in
                    whole.rangeEnd.isEmpty
                        ? [Permission(kind: access, key: whole.key, rangeEnd: whole.key + [0, 0])] : parts(of: whole)
                }
        case .topic:
            [allow(.prefix(key("\0holdfast/topic/", "\0"))), allow(.prefix(key(lock + "holdfast/consumers/", "/")))]
        // No range is one of `.topic`, whose grant would replace it. No consumer's name begins with a zero byte.
        case .consume:
            [
                allow(.prefix(key("\0holdfast/topic/", "\0c"))),
                allow(.prefix(key("\0holdfast/topic/", "\0m")), .read),
                allow(single(key("\0holdfast/topic/", "\0s")), .read),
                Permission(
                    kind: access, key: key(lock + "holdfast/consumers/", "/\u{1}").bytes,
                    rangeEnd: KeyRange.prefix(key(lock + "holdfast/consumers/", "/")).bounds.end),
            ]
        case .lock: [allow(.prefix(key(lock, "\0")))]
        case .namespace:
            [allow(.prefix(key("\0holdfast/unique/c/", "/"))), allow(single(key("\0holdfast/unique/n/")), .read)]
        case .group: [allow(.prefix(key("\0holdfast/partition/", "/")))]
        case .fence: [allow(single(key("\0holdfast/fence/")))]
        case .feed: [allow(.prefix(key(lock + "holdfast/feeds/", "\0"))), allow(single(key("holdfast/feeds/")))]
        case .queue where isPrefix: [allow(.prefix(key(lock + "holdfast/queues/"))), allow(.prefix(key("")))]
        case .queue:
            [
                allow(.prefix(key(lock + "holdfast/queues/", "\0"))),
                Permission(
                    kind: access, key: key("", "/").bytes + ItemID.newRange.start,
                    rangeEnd: key("", "/").bytes + ItemID.newRange.end),
            ] + [".taken/", ".attempts/", ".failed/"].map { allow(.prefix(key("", $0))) }
        }
    }

    /// All that counts for the quota of the prefix `name`, and that a client reads or writes.
    private var rangesOfTenant: [KeyRange] {
        func key(_ area: String, _ name: some Sequence<UInt8>) -> Key { Key(Array("\0holdfast/\(area)/".utf8) + name) }
        let areas = ["topic", "lock", "lock/holdfast/consumers", "lock/holdfast/queues", "fence"]
        var ranges: [KeyRange] = [.prefix(Key(name))] + areas.map { .prefix(key($0, name)) }
        // The names of namespaces, sequences and groups have no slash, and count as `NAME/`.
        let slash = name.firstIndex(of: UInt8(ascii: "/"))
        guard slash == nil || slash == name.count - 1 else { return ranges }
        ranges += ["unique/c", "unique/b", "partition"].map { .prefix(key($0, name)) }
        for area in ["unique/n", "unique/s"] {
            ranges.append(slash == nil ? .prefix(key(area, name)) : .key(key(area, name.dropLast())))
        }
        return ranges
    }

    /// What releases up to 0.3.0 granted instead of the range of a queue's items: all keys below its name. Nil for other resources.
    func formerItems(_ access: Permission.Kind) -> Permission? {
        guard kind == .queue, !isPrefix else { return nil }
        let bounds = KeyRange.prefix(Key(name + "/".utf8)).bounds
        return Permission(kind: access, key: bounds.key, rangeEnd: bounds.end)
    }

    /// The same keys in other ranges, which only this kind of resource uses. A role has one permission for each range, and may have
    /// the keys of a queue for another reason too.
    func parts(of whole: Permission) -> [Permission] {
        guard !whole.rangeEnd.isEmpty else {
            return [Permission(kind: whole.kind, key: whole.key, rangeEnd: whole.key + [0])]
        }
        let middle = whole.key + [0] + Array("\(kind.rawValue)\(isPrefix ? "s" : "")".utf8)
        return [
            Permission(kind: whole.kind, key: whole.key, rangeEnd: middle),
            Permission(kind: whole.kind, key: middle, rangeEnd: whole.rangeEnd),
        ]
    }

    /// Finds the resources for which a role has permissions. Those of the registries count also if only their own keys were granted.
    static func recognize(
        _ permissions: [Permission]
    ) -> (resources: [(resource: Self, access: Permission.Kind)], others: [Permission]) {
        var (resources, left) = ([(resource: Self, access: Permission.Kind)](), Set(permissions.map(Grant.init)))
        for kind in Kind.allCases {
            let marker = Self(kind: kind, name: [0xFF]).permissions(.read)[0].key.split(
                separator: 0xFF, omittingEmptySubsequences: false)
            for permission in permissions where permission.key.starts(with: marker[0]) {
                let rest = permission.key.dropFirst(marker[0].count)
                for resource in [
                    Self(kind: kind, name: Array(rest.dropLast(marker[1].count))),
                    Self(kind: kind, name: Array(rest), isPrefix: true),
                ] where !resource.isPrefix || kind.takesPrefix {
                    let needed = resource.permissions(permission.kind).flatMap { whole in
                        let parts = resource.parts(of: whole).map(Grant.init)
                        return left.isSuperset(of: parts) ? parts : [Grant(whole)]
                    }
                    guard !resource.name.isEmpty || resource.isPrefix, needed[0] == Grant(permission),
                        left.contains(needed[0]),
                        ![.tenant, .queue, .feed, .consume].contains(kind) || left.isSuperset(of: needed)
                    else { continue }
                    left.subtract(needed)
                    resources.append((resource, permission.kind))
                }
            }
        }
        return (resources, permissions.filter { left.contains(Grant($0)) })
    }

    private struct Grant: Hashable {
        let access: Int32
        let bounds: [[UInt8]]

        init(_ permission: Permission) {
            (access, bounds) = (permission.kind.rawValue, [permission.key, permission.rangeEnd])
        }
    }
}

extension ProtectedResource {
    /// The resource that a command line names; nil if it names keys.
    ///
    /// - Parameter position: that of KEY among the arguments.
    init?(_ line: ParsedArguments, at position: Int) throws(UsageError) {
        try line.reject(Self.flags)
        var given: (kind: Kind, name: String)?
        for kind in Kind.allCases { if let name = try line.value(of: kind.flag) { given = (kind, name) } }
        guard let (kind, name) = given else {
            guard line.words.count > position else { throw line.problem("missing KEY") }
            return nil
        }
        guard line.words.count == position, try !line.has(KeySelection.fromKey) else {
            throw line.problem("--\(kind.rawValue) cannot be used with KEY or --from-key")
        }
        let isPrefix = try line.has(KeySelection.prefix)
        guard !isPrefix || kind.takesPrefix else {
            throw line.problem("--\(kind.rawValue) cannot be used with --prefix")
        }
        guard kind != .tenant || !name.coversSharedNames else {
            throw line.problem(
                "--tenant \(UsageError.quoted(name)) would include names that begin with holdfast/ or $, which all tenants share: use another prefix"
            )
        }
        // A slash would reach into the keys of another one.
        let allowsSlash = kind != .namespace && kind != .group
        guard !name.isEmpty || isPrefix, allowsSlash || !name.utf8.contains(UInt8(ascii: "/")) else {
            throw line.problem(
                "--\(kind.rawValue) \(UsageError.quoted(name)): this is not the name of a \(kind == .consume ? "topic" : kind.rawValue)"
            )
        }
        self.init(kind: kind, name: Array(name.utf8), isPrefix: isPrefix)
    }
}

/// `role grant-permission` and `revoke-permission` for a ``ProtectedResource``: one request for each of its ranges.
package struct ResourcePermissionCommand: ResponseCommand {
    package let role: String
    package let resource: ProtectedResource
    /// Nil to revoke.
    package let access: Permission.Kind?

    package init(role: String, resource: ProtectedResource, access: Permission.Kind?) {
        self.role = role
        self.resource = resource
        self.access = access
    }

    package var changesData: Bool { true }

    package func run(in context: CommandContext) async throws -> ExitCode {
        guard access != nil else {
            let sentence = "Permission of \(resource.description(context.notation)) is revoked from role \(role)"
            return try await CallCommand(sentence) { client in
                let current = try await permissions(with: client)
                let steps = resource.formerItems(in: current) + resource.steps(to: nil, from: current)
                let response = try await send(steps) { try await revoke($0, with: client) }
                do throws(HoldfastError) { try await noteRemaining(client, context) } catch {
                    context.note("note: cannot check which permissions role \(role) keeps: \(error.message)")
                }
                return response
            }.run(in: context)
        }
        return try await CallCommand("Role \(role) updated") { try await grant(with: $0) }.run(in: context)
    }

    package func grant(with client: HoldfastClient) async throws -> AuthRoleGrantPermissionResponse {
        let current = try await permissions(with: client)
        let response = try await send(resource.steps(to: access, from: current)) {
            try await client.change(.roleGrantPermission, AuthRoleGrantPermissionRequest(name: role, permission: $0))
        }
        for former in resource.formerItems(in: current) {
            do throws(HoldfastError) { _ = try await revoke(former, with: client) } catch {
                throw CommandError(
                    "\(error.message)\nThe role may still have all keys below the queue's name: see `holdfast role get`, and revoke those.",
                    cause: error
                )
            }
        }
        return response
    }

    private func revoke(_ permission: Permission, with client: HoldfastClient) async throws(HoldfastError)
        -> AuthRoleRevokePermissionResponse
    {
        try await client.change(
            .roleRevokePermission,
            AuthRoleRevokePermissionRequest(role: role, key: permission.key, rangeEnd: permission.rangeEnd))
    }

    /// Another grant may have replaced a part of the resource's permissions.
    private func noteRemaining(_ client: HoldfastClient, _ context: CommandContext) async throws(HoldfastError) {
        let found: AuthRoleGetResponse = try await client.ask(.roleGet, AuthRoleGetRequest(role: role))
        let own = resource.permissions(.read).map { [$0.key, $0.rangeEnd] }
        for left in found.permissions where own.contains([left.key, left.rangeEnd]) {
            context.note(
                "note: role \(role) keeps its separate permission for \(context.notation.text(left.key, left.rangeEnd))"
            )
        }
    }

    private func permissions(with client: HoldfastClient) async throws -> [Permission] {
        try await client.ask(.roleGet, AuthRoleGetRequest(role: role)).permissions
    }

    private func send<Response>(
        _ permissions: [Permission], _ request: (Permission) async throws -> Response
    ) async throws -> Response {
        var response = try await request(permissions[0])
        do {
            for permission in permissions.dropFirst() { response = try await request(permission) }
        } catch let error as HoldfastError {
            throw CommandError(
                "\(error.message)\nOnly some of the permissions were changed. Run the command again.", cause: error)
        }
        return response
    }
}

extension String {
    /// Whether a permission for this prefix would include names that all applications share.
    package var coversSharedNames: Bool {
        ["holdfast/", "$"].contains { $0.utf8.starts(with: utf8) || utf8.starts(with: $0.utf8) }
    }
}
