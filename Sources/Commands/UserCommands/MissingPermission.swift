package import CommandCore
internal import EtcdAPI
package import Holdfast
internal import HoldfastAPI
internal import LinuxSystem
internal import Protobuf

extension CommandContext {
    /// After "permission denied": prints the commands that grant what the request needs and the user's roles lack.
    package func explainDenial(_ error: HoldfastError, _ line: ParsedArguments) async {
        // These commands have two clusters.
        guard let request = error.denied, dialect == .holdfast, !line.command.contains("mirror"),
            !["migrate", "relay"].contains(line.command)
        else { return }
        let commands = try? await withClient { client -> [String] in
            let user = try await client.ask(.inspectCluster, InspectRequest()).user
            let needs = NeededPermission.all(of: request)
            guard !needs.isEmpty else {
                return request.method.access == .root || request.method.path.hasPrefix("/etcdserverpb.Auth/")
                    ? ["user grant-role \(user.shellWord) root"] : []
            }
            let roles = try await client.ask(.userGet, AuthUserGetRequest(name: user)).roles
            var granted: [Permission] = []
            for role in roles { granted += try await client.ask(.roleGet, AuthRoleGetRequest(role: role)).permissions }
            let missing = needs.filter { !$0.isCovered(by: granted) }.map { $0.flags(for: line, beside: granted) }
            // Other users may have its other roles too.
            let role = user.shellWord
            let grants = Set(missing).sorted().prefix(5).map { "role grant-permission \(role) \($0)" }
            // If that role exists, the first command must fail: the second would grant all its permissions.
            return !roles.contains(user) && !grants.isEmpty
                ? ["role add \(role)", "user grant-role \(role) \(role)"] + grants : grants
        }
        guard let commands, !commands.isEmpty else { return }
        note(
            "A user with the role root can grant the missing permission:"
                + commands.map { "\n  holdfast \($0)" }.joined(separator: " &&"))
    }
}

/// Keys that a request reads or writes. For a registry, writing its keys stands for using it.
struct NeededPermission {
    var access: Permission.Kind
    var key: [UInt8]
    var end: [UInt8] = []
    /// The thing to which the keys belong.
    var resource: ProtectedResource?

    private init(_ access: Permission.Kind, _ key: [UInt8], _ end: [UInt8] = [], resource: ProtectedResource? = nil) {
        (self.access, self.key, self.end, self.resource) = (access, key, end, resource)
    }

    private init(_ access: Permission.Kind, prefix: String) {
        let bounds = KeyRange.prefix(Key(prefix)).bounds
        self.init(access, bounds.key, bounds.end)
    }

    private static func of(_ kind: ProtectedResource.Kind, _ name: String, _ access: Permission.Kind) -> [Self] {
        let resource = ProtectedResource(kind: kind, name: Array(name.utf8))
        return resource.permissions(access).prefix(1).map { Self($0.kind, $0.key, $0.rangeEnd, resource: resource) }
    }

    /// Empty for a request whose permission is not one for keys.
    static func all(of request: DeniedRequest) -> [Self] {
        var needs = ((try? all(of: request.method, request.message)) ?? []) + request.tokens.flatMap { all(of: $0) }
        // The last token is that of the holder.
        if request.method == .locksBreak, let token = request.tokens.last {
            needs += all(of: token).map { Self(.readWrite, $0.key, $0.end, resource: $0.resource) }
        }
        // Two grants for the same keys would replace each other.
        return Dictionary(grouping: needs) { [$0.key, $0.end] }.values.map { same in
            var need = same[0]
            if same.contains(where: { $0.access != need.access }) { need.access = .readWrite }
            return need
        }
    }

    private static func all(of method: AnyMethod, _ message: [UInt8]) throws -> [Self] {
        let access: Permission.Kind = method.effect == .read ? .read : .readWrite
        // The requests of these services begin with the name.
        func name() throws -> String { try NamingRequest(decoding: message, limits: .response).name }
        func queues(_ names: [String], _ election: [UInt8]) -> [Self] {
            guard !election.isEmpty else { return names.filter { !$0.isEmpty }.flatMap { of(.lock, $0, access) } }
            let bounds = KeyRange.prefix(Key(election + "/".utf8)).bounds
            return [Self(access, bounds.key, bounds.end)]
        }
        switch method {
        case .kvRange: return all(of: .range(try RangeRequest(decoding: message)))
        case .kvPut: return all(of: .put(try PutRequest(decoding: message, limits: .response)))
        case .keysAdd: return [Self(.readWrite, try AddRequest(decoding: message).key)]
        case .keysPutWithTTL: return [Self(.write, try PutWithTTLRequest(decoding: message, limits: .response).key)]
        case .kvDeleteRange: return all(of: .deleteRange(try DeleteRangeRequest(decoding: message)))
        case .kvTxn: return all(of: .txn(try TxnRequest(decoding: message, limits: .response)))
        case .watch:
            guard case .create(let watch)? = try WatchRequest(decoding: message).request else { return [] }
            return [Self(.read, watch.key, watch.rangeEnd)]
        case .uniqueNamespaces:
            let namespace = try name()
            return of(.namespace, namespace, .read).map {
                Self(.read, Array("\0holdfast/unique/n/\(namespace)".utf8), resource: $0.resource)
            }
        case .locksTake:
            let request = try TakeRequest(decoding: message, limits: .response)
            return queues(request.names, request.election)
        case .locksWait, .locksRelease:
            let request = try PlaceRequest(decoding: message, limits: .response)
            let writes = all(of: .txn(try TxnRequest(decoding: request.transaction, limits: .response)))
            return queues([request.name] + request.names, request.election) + writes
        case .locksKeep:
            let request = try KeepLockRequest(decoding: message)
            return queues([request.name], request.election)
        case .locksDescribe:
            let request = try DescribeLockRequest(decoding: message)
            return queues([request.name], request.election)
        case .queuesTake, .queuesWait:
            let hasOwnIDs =
                try method == .queuesTake
                ? TakeItemRequest(decoding: message).ownIDs : WaitForItemRequest(decoding: message).ownIDs
            return of(.queue, try name(), access) + (hasOwnIDs ? [Self(access, prefix: try name() + "/")] : [])
        case .locksBreak, .locksFinishRecovery: return []
        case .inspectLocks: return of(.lock, try name(), .read)
        case .topicsSubscribe:
            return try SubscribeRequest(decoding: message).topics.flatMap { of(.topic, $0.topic, .read) }
        case .topicsCommit: return of(.consume, try name(), .readWrite)
        case .partitionsConsume:
            let request = try JoinConsumersRequest(decoding: message)
            return of(.group, request.group, .readWrite) + of(.consume, request.topic, .readWrite)
        case .uniqueChange:
            let request = try ChangeClaimsRequest(decoding: message, limits: .response)
            let writes = all(of: .txn(try TxnRequest(decoding: request.transaction, limits: .response)))
            return writes
                + request.changes.flatMap {
                    [.block, .unblock, .quarantine].contains($0.action)
                        ? [Self(.readWrite, prefix: "\0holdfast/unique/b/\($0.namespace)/")]
                        : of(.namespace, $0.namespace, access)
                }
        case .uniqueAllocate: return [Self(.readWrite, Array("\0holdfast/unique/s/\(try name())".utf8))]
        case .uniqueDefine, .uniqueUpdate:
            let namespace =
                try
                (method == .uniqueUpdate
                ? UpdateNamespaceRequest(decoding: message).namespace
                : DefineNamespaceRequest(decoding: message).namespace)?.name ?? ""
            return [
                Self(.readWrite, Array("\0holdfast/unique/n/\(namespace)".utf8)),
                Self(.read, prefix: "\0holdfast/unique/c/\(namespace)/"),
            ]
        case .uniqueRemove:
            let namespace = try name()
            return [Self(.readWrite, Array("\0holdfast/unique/n/\(namespace)".utf8))]
                + ["c", "b"].map { Self(.readWrite, prefix: "\0holdfast/unique/\($0)/\(namespace)/") }
        default:
            let kinds: [(String, ProtectedResource.Kind)] = [
                ("Locks", .lock), ("Topics", .topic), ("Partitions", .group), ("Unique", .namespace),
                ("Fences", .fence), ("Queues", .queue),
            ]
            guard let kind = kinds.first(where: { method.path.hasPrefix("/holdfast.v1.\($0.0)/") })?.1 else {
                return []
            }
            return of(kind, try name(), access)
        }
    }

    private static func all(of operation: RequestOp.Request?) -> [Self] {
        switch operation {
        case .range(let range):
            topic(of: range.key).map { of(.topic, $0, .read) } ?? [Self(.read, range.key, range.rangeEnd)]
        case .put(let put): [Self(put.prevKV ? .readWrite : .write, put.key)]
        case .deleteRange(let deletion): [Self(deletion.prevKV ? .readWrite : .write, deletion.key, deletion.rangeEnd)]
        case .txn(let nested):
            nested.compares.map { Self(.read, $0.key, $0.rangeEnd) }
                + (nested.success + nested.failure).flatMap { all(of: $0.request) }
        case nil: []
        }
    }

    /// The library reads some keys of a topic itself.
    private static func topic(of key: [UInt8]) -> String? {
        let prefix = "\0holdfast/topic/".utf8
        guard key.starts(with: prefix), let end = key.dropFirst(prefix.count).firstIndex(of: 0) else { return nil }
        return String(decoding: key[prefix.count..<end], as: UTF8.self)
    }

    /// A write needs permission to read what its fencing token belongs to.
    private static func all(of token: FencingToken) -> [Self] {
        let (kind, name) = token.subject
        let first = String(name.prefix { $0 != "/" })
        return switch kind {
        case "held": of(.lock, name, .read)
        case "lock": [Self(.read, prefix: name + "/")]
        case "claim": of(.namespace, first, .read)
        case "partition": of(.group, first, .read)
        case "item":
            of(
                .queue, name.split(separator: "/", omittingEmptySubsequences: false).dropLast().joined(separator: "/"),
                .read)
        default: []
        }
    }

    /// Each of the two accesses may come from another permission.
    func isCovered(by granted: [Permission]) -> Bool {
        [Permission.Kind.read, .write].allSatisfy { part in
            (access != part && access != .readWrite) || isCovered(by: granted, for: part)
        }
    }

    private func isCovered(by granted: [Permission], for part: Permission.Kind) -> Bool {
        func last(_ key: [UInt8], _ end: [UInt8]) -> Key? { end == [0] ? nil : Key(end.isEmpty ? key + [0] : end) }
        func isOfRegistry(_ key: [UInt8]) -> Bool { key.starts(with: "\0holdfast/".utf8) }
        return granted.contains { permission in
            guard [part, .readWrite].contains(permission.kind), Key(permission.key) <= Key(key),
                !isOfRegistry(key) || isOfRegistry(permission.key)
            else { return false }
            guard let theirs = last(permission.key, permission.rangeEnd) else { return true }
            return last(key, end).map { $0 <= theirs } ?? false
        }
    }

    /// The arguments of `role grant-permission` after the role. They cover all that the command needs, where that is known.
    func flags(for line: ParsedArguments, beside granted: [Permission]) -> String {
        let group = String(line.command.prefix { $0 != " " })
        let name = line.word(0) ?? ""
        let isReading =
            ["list", "status"].contains(line.command.split(separator: " ").last ?? "") || line.flags["observe"] != nil
        // A grant replaces the one for the same keys, so it must keep what that allows.
        func word(_ access: Permission.Kind) -> String {
            (isCovered(by: granted, for: access == .read ? .write : .read) ? .readWrite : access).name
        }
        let own = word(isReading ? .read : .readWrite)
        func isOf(_ prefix: String) -> Bool { key.starts(with: prefix.utf8) }
        // The grant of a queue or feed replaces only an earlier one for that.
        func whole(_ kind: ProtectedResource.Kind) -> String {
            let first = ProtectedResource(kind: kind, name: Array(name.utf8)).permissions(.read)[0]
            let writes = granted.contains { $0.key == first.key && $0.kind != .read }
            return "\(isReading && !writes ? "read" : "readwrite") --\(kind.rawValue) \(name.shellWord)"
        }
        if line.command == "queue put", isOf(name + "/") { return "\(word(.write)) --queue \(name.shellWord)" }
        if line.flags["own-ids"] != nil, isOf(name + "/") { return "\(own) \((name + "/").shellWord) --prefix" }
        if group == "queue", isOf(name) || isOf("\0holdfast/lock/holdfast/queues/") { return whole(.queue) }
        if group == "feed", isOf("holdfast/feeds/") || isOf("\0holdfast/lock/holdfast/feeds/") { return whole(.feed) }
        let consumes = line.command == "topic consume" || group == "topic" && line.flags["consumer"] != nil
        if consumes, isOf("\0holdfast/topic/") || isOf("\0holdfast/lock/holdfast/consumers/") { return whole(.consume) }
        if consumes, isOf("\0holdfast/partition/") { return "readwrite --group \((line.word(1) ?? "").shellWord)" }
        if let resource {
            return
                "\(word(access)) --\(resource.kind.rawValue) \(String(decoding: resource.name, as: UTF8.self).shellWord)"
        }
        if group == "lock" || group == "elect", isOf(name + "/") { return "\(own) \((name + "/").shellWord) --prefix" }
        if group == "service", isOf("services/") { return "\(own) \("services/\(name)/".shellWord) --prefix" }
        let isPrefix = !end.isEmpty && KeyRange.prefix(Key(key)).bounds.end == end
        guard key != [0] || end != [0] else { return "\(word(access)) '' --prefix" }
        let keys = end.isEmpty || end == [0] || isPrefix ? [key] : [key, end]
        let isPlain = keys.allSatisfy { $0.first != UInt8(ascii: "-") && VisibleText.key($0) == $0 }
        let words = keys.map { isPlain ? String(decoding: $0, as: UTF8.self).shellWord : ByteNotation.hex.text($0) }
        let flags = (isPrefix ? ["--prefix"] : end == [0] ? ["--from-key"] : []) + (isPlain ? [] : ["--hex"])
        return ([word(access)] + words + flags).joined(separator: " ")
    }
}

/// The first field of a request.
private struct NamingRequest: DescribedMessage {
    var name = ""

    static let name = "NamingRequest"
    static let fields: MessageFields<Self> = [.string(1, "name", \.name)]
}

extension String {
    fileprivate var shellWord: String { ShellWord.quoted(self) }
}
