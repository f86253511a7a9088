internal import ClientCore
package import Coordination
internal import EtcdAPI
package import HoldfastAPI
internal import MVCC
internal import Simulation

/// K8 for registries. The registry models check the log entries. These checks compare requests and responses with the
/// entries, and reads with the stored keys.
extension CallCheck {
    func checkWait(_ request: PlaceRequest, _ history: CommittedHistory) throws {
        try require(
            history.hasReachedFront(request.token), .l6,
            "ends for token \(request.token), which has never held its lock")
    }

    // MARK: Writes

    func checkRegistryWrite(_ message: [UInt8], at moment: Int, _ history: CommittedHistory) throws {
        guard case .registry(let command, _) = history.moments[moment].command,
            case .success(.registry(let whole)) = history.moments[moment].outcome?.result
        else { return }
        if case .key = command { return try checkKeyWrite(message, at: moment, history) }
        let (isRight, transaction) = try agrees(message, command, whole.result)
        if call.method == .locksTake, case let taken = try decode(message) as TakeResponse, taken.held {
            try require(
                history.hasReachedFront(taken.token), .l6, "holds with token \(taken.token), which has never held")
        }
        try require(
            isRight, .k8,
            "with \(call.message.text) and \(message.text) has the entry \(brief(command)), with \(brief(whole))")
        guard let (request, response) = transaction, !request.isEmpty else { return }
        var store = PlainStore(history, at: moment - 1)
        let (operation, found) = (
            RequestOp(request: .txn(try decode(request))), ResponseOp(response: .txn(try decode(response)))
        )
        let expected = store.execute(operation)
        // The model does not know revisions from before its first one.
        let isExpected = expected.response.map { $0 == found.withoutHeaders } ?? expected.errors.isEmpty
        let changes = history.moments[moment].outcome?.changes.filter { change in
            // When the winner of an election resigns, its key is deleted.
            let isOfRelease =
                if case .hold(.leave(let leave)) = command {
                    change.previous?.created.number == leave.token && change.kind == .delete
                } else { false }
            return !KeyVersions.isOfRegistry(change.current.key) && !isOfRelease
        }
        try require(
            isExpected && changes == store.changes, .k8,
            "with \(brief(operation)) returns \(brief(found))")
    }

    private func hasEntries(of take: LockTake, _ token: Int64, at revision: Int64) -> Bool {
        take.names.allSatisfy { name in
            window.history?.keys.list(name.range, at: revision).contains { $0.created.number == token } == true
        }
    }

    /// Returns whether the entry matches the request and the response matches the entry's result. Also returns the
    /// attached transaction and its response, both encoded.
    private func agrees(_ message: [UInt8], _ command: RegistryCommand, _ output: RegistryOutput?) throws -> (
        Bool, ([UInt8], [UInt8])?
    ) {
        func says(_ expected: RegistryOutput) -> Bool { output == nil || output == expected }
        switch command {
        case .hold(.acquire(let entry)):
            let (request, response): (AcquireRequest, AcquireResponse) = (try decode(call.message), try decode(message))
            let mode: FencedLockEntry.Mode =
                request.mode == .exclusive
                ? .exclusive : request.mode == .shared ? .shared : .permit(of: request.permits)
            let asked = FencedLockQueue(Array(request.name.utf8)).map {
                FencedLockRequest(
                    $0, mode, lease: LeaseID(request.lease), mayWait: !request.tryOnly,
                    delayMilliseconds: request.delayMilliseconds,
                    label: Array(request.label.utf8))
            }
            let placed = FencedLockResult.placed(
                token: response.token, isHeld: response.held, behind: Int(response.behind))
            return (entry == asked && says(.hold(placed)), (request.transaction, response.transaction))
        case .hold(.take(let take)):
            let (request, response): (TakeRequest, TakeResponse) = (try decode(call.message), try decode(message))
            let isAsked =
                take.names.map(\.bytes) == Self.names(request.names, request.election)
                && [0, take.lease.rawValue].contains(request.lease) && take.mayWait != request.tryOnly
                && take.delayMilliseconds == request.delayMilliseconds
                && take.timeToLive?.milliseconds ?? 0 >= request.ttlMilliseconds
            guard case .hold(.placed(let token, let isHeld, _)) = output else { return (false, nil) }
            let isNamed =
                response.fences.count == take.names.count && response.fences.allSatisfy { $0.hasSuffix("=\(token)") }
            // The response to a retry shows the present state, in which the entry may be gone.
            let isPresent =
                response.held
                ? hasEntries(of: take, token, at: response.header?.revision ?? 0)
                : !isHeld || window.hasBroken(take.lease)
                    || !hasEntries(of: take, token, at: window.revisions.upperBound)
            return (isAsked && isNamed && response.token == token && isPresent, nil)
        case .hold(.leave(let leave)):
            let (request, response): (PlaceRequest, PlaceResponse) = (try decode(call.message), try decode(message))
            let isAsked =
                leave.names.map(\.bytes) == Self.names([request.name] + request.names, request.election)
                && (leave.token, leave.beginsDelay, leave.endsLease) == (
                    request.token, request.beginDelay, request.revokeLease
                )
            return (
                isAsked && (output == nil || response.leaseRevoked == (output != .hold(.released))),
                (request.transaction, response.transaction)
            )
        case .hold(.release(let queue, let token)):
            let (request, response): (PlaceRequest, PlaceResponse) = (try decode(call.message), try decode(message))
            return (
                queue.name == Array(request.name.utf8) && token == request.token,
                (request.transaction, response.transaction)
            )
        case .hold(.keep(let queue, let token, let milliseconds)):
            let request: KeepLockRequest = try decode(call.message)
            return (
                queue.name == Array(request.name.utf8) && token == request.token
                    && milliseconds == request.milliseconds, nil
            )
        case .topic(.configure(let topic, let retention)):
            let (request, response): (ConfigureTopicRequest, ConfigureTopicResponse) = (
                try decode(call.message), try decode(message)
            )
            let asked = TopicRetention(
                messages: request.messages, bytes: request.bytes, milliseconds: request.milliseconds)
            return (
                topic.text == request.topic && retention == asked && says(.topic(.configured(isNew: response.created))),
                (request.transaction, response.transaction)
            )
        case .topic(.update(let topic, let update)):
            let (request, response): (UpdateTopicRequest, UpdateTopicResponse) = (
                try decode(call.message), try decode(message)
            )
            func limit(_ name: String, _ value: UInt64) -> UInt64? {
                value == 0 && !request.clear.contains(name) ? nil : value
            }
            let asked = TopicUpdate(
                messages: limit("messages", request.messages), bytes: limit("bytes", request.bytes),
                milliseconds: limit("milliseconds", request.milliseconds))
            let shown = TopicRetention(
                messages: response.messages, bytes: response.bytes, milliseconds: response.milliseconds)
            return (
                topic.text == request.topic && update == asked
                    && says(.topic(.updated(isNew: response.created, shown))), nil
            )
        case .topic(.publish(let topic, let payloads)):
            let (request, response): (PublishRequest, PublishResponse) = (try decode(call.message), try decode(message))
            return (
                topic.text == request.topic && payloads == request.payloads
                    && says(.topic(.published(first: response.offset))),
                (request.transaction, response.transaction)
            )
        case .topic(.commit(let commit)):
            let (request, response): (CommitRequest, CommitResponse) = (try decode(call.message), try decode(message))
            let change: TopicCommit.Change =
                request.change == .forget ? .forget : request.change == .reset ? .reset : .advance
            var asked = TopicCommit(
                commit.topic, Array(request.consumer.utf8), offset: request.offset, change, token: request.token)
            if request.change == .batch { asked?.first = request.first }
            return (
                commit == asked && says(.topic(.committed(response.offset))),
                (request.transaction, response.transaction)
            )
        case .unique(.allocate(_, let count)):
            let (request, response): (AllocateRequest, AllocateResponse) = (
                try decode(call.message), try decode(message)
            )
            return (
                count == max(request.count, 1) && says(.unique(.allocated(response.first))),
                (request.transaction, response.transaction)
            )
        case .unique(.change(let steps)):
            let (request, response): (ChangeClaimsRequest, ClaimsResponse) = (
                try decode(call.message), try decode(message)
            )
            var isRight =
                steps.count == request.changes.count && zip(steps, request.changes).allSatisfy { $0.isAsked(by: $1) }
            if case .unique(.claims(let claims)) = output {
                isRight =
                    isRight && claims.count == response.claims.count
                    && zip(claims, response.claims).allSatisfy { $0.isShown(by: $1) }
            }
            return (isRight, (request.transaction, response.transaction))
        default: return (true, nil)
        }
    }

    static func names(_ locks: [String], _ election: [UInt8]) -> [[UInt8]] {
        (locks.map { Array($0.utf8) } + [election]).filter { !$0.isEmpty }
    }

    // MARK: Reads

    func checkRegistryRead(_ message: [UInt8], at revision: Int64, _ history: CommittedHistory) throws {
        let times = history.moments(at: revision).clamped(to: window.moments).map { history.moments[$0].time }
        let keys = history.keys
        switch call.method {
        case .locksDescribe:
            let (request, response): (DescribeLockRequest, DescribeLockResponse) = (
                try decode(call.message), try decode(message)
            )
            let name = request.election.isEmpty ? Array(request.name.utf8) : request.election
            let named = keys.list(EtcdLockQueue(name).range, at: revision).filter {
                $0.key == EtcdLockQueue(name).key(of: $0.lease)
            }
            let own = FencedLockQueue(Array(request.name.utf8)).map { keys.list($0.range, at: revision) } ?? named
            let (tokens, countMax) = (response.places.map(\.token), request.limit == 0 ? .max : Int(request.limit))
            // The model of the log says which keys of etcd's clients are in a lock's queue.
            let expected = (own + named.filter { tokens.contains($0.created.number) && !own.contains($0) }).map(
                \.created.number)
            let isListed = tokens == Array(expected.sorted().prefix(countMax))
            let isHeld =
                response.places.first.map { $0.held || window.hasBroken(LeaseID($0.lease)) } != false
                || response.delayedMilliseconds + response.recoveryMilliseconds > 0
                || history.mayBeBehindOthers(name, at: revision)
            try require(
                isListed && isHeld && response.places.allSatisfy { !$0.held || history.hasReachedFront($0.token) }, .k8,
                "returns \(brief(response))")
        case .topicsDescribe: try checkTopics(decode(call.message), decode(message), keys, at: revision)
        case .uniqueFind:
            let (request, response): (FindClaimsRequest, ClaimsResponse) = (
                try decode(call.message), try decode(message)
            )
            // Until a conversion is done, a claim may be stored under either form.
            let conversion = keys[ClaimName.conversionKey(Array(request.namespace.utf8)), at: revision]
            guard request.revision == 0, conversion == nil else { return }
            let namespace = keys[ClaimName.namespaceKey(Array(request.namespace.utf8)), at: revision]
            let hidesOwners = namespace.map { UniqueNamespace($0.value).hidesOwners } == true
            for shown in response.claims where shown.state != .unfit {
                let name = ClaimName(Array(request.namespace.utf8), Array(shown.value.utf8))
                let (claim, block) = (
                    keys[name.claimKey, at: revision].flatMap(Claim.init),
                    keys[name.blockKey, at: revision].map { ClaimBlock($0.value) }
                )
                let isRight = times.contains { time in
                    if let claim, claim.record.expires == 0 || claim.record.expires > time {
                        // The workload checks which users may see an owner.
                        var shown = shown
                        if hidesOwners, shown.owner.isEmpty {
                            shown.owner = String(decoding: claim.record.owner, as: UTF8.self)
                        }
                        return claim.isShown(by: shown)
                    }
                    // The name may be reported as blocked because a look-alike is blocked.
                    let isBlocked = block.map { $0.until == 0 || $0.until > time } ?? false
                    guard shown.state == .blocked, !isBlocked else {
                        return shown.state == (isBlocked ? .blocked : .free)
                    }
                    return keys.list(.prefix(ClaimName.blocks(in: name.namespace)), at: revision).contains { stored in
                        ClaimBlock(stored.value).reasons(at: time).contains {
                            $0.until / 1_000_000 == shown.endsMilliseconds
                        }
                    }
                }
                try require(
                    isRight, .k8, "returns \(brief(shown)) for \(brief(claim as Any)) and \(brief(block as Any))")
            }
        case .uniqueList:
            let (request, response): (ListClaimsRequest, ClaimsResponse) = (
                try decode(call.message), try decode(message)
            )
            guard !request.blocks else { return }
            let claims = keys.kept(
                .prefix(ClaimName.claims(in: Array(request.namespace.utf8)) + request.prefix.utf8),
                at: request.revision > 0 ? request.revision : revision
            )
            .compactMap(Claim.init).filter { claim in
                request.after.utf8.lexicographicallyPrecedes(claim.name.value)
                    && (response.next.isEmpty || !response.next.utf8.lexicographicallyPrecedes(claim.name.value))
                    && (request.owner.isEmpty || claim.record.owner == Array(request.owner.utf8))
            }
            let isRight = times.contains { time in
                let live = claims.filter { $0.record.expires == 0 || $0.record.expires > time }
                return live.count == response.claims.count
                    && zip(live, response.claims).allSatisfy { $0.isShown(by: $1) }
            }
            try require(
                isRight && (request.limit <= 0 || response.claims.count <= request.limit), .k8,
                "returns \(brief(response)) for \(brief(request))")
        default: break
        }
    }

    private func checkTopics(
        _ request: DescribeTopicsRequest, _ response: DescribeTopicsResponse, _ keys: KeyVersions, at revision: Int64
    ) throws {
        var names = [request.topic]
        if request.topic.isEmpty {
            let records = keys.list(Topic.all, at: revision).map(\.key).filter { Topic(ofKey: $0)?.recordKey == $0 }
            names = records.compactMap(Topic.init(ofKey:))
                .filter { !$0.isReserved && request.after.utf8.lexicographicallyPrecedes($0.name) }.map(\.text)
        }
        let listed = response.topics.map(\.topic).filter { $0 == request.topic || !$0.hasPrefix("$") }
        try require(
            response.more ? names.starts(with: listed) && names != listed : names == listed, .k8,
            "lists \(listed) of \(names)")
        for shown in response.topics {
            guard let topic = Topic(Array(shown.topic.utf8)) else { continue }
            let messages = keys.kept(topic.messages, at: revision).map { TopicMessage($0, of: topic) }
            let consumers: [[UInt8]] = keys.list(topic.consumers, at: revision).map { $0.key + $0.value.prefix(8) }
            let positions: [[UInt8]] = shown.consumers.map {
                topic.key(ofConsumer: Array($0.consumer.utf8)) + withUnsafeBytes(of: $0.offset.bigEndian, Array.init)
            }
            let bytes: Int = messages.reduce(0) { $0 + Int($1.payloadBytes) }
            let expected: [Int64] = [Int64(messages.count), messages.first?.offset ?? shown.next, Int64(bytes)]
            // Offsets jump after a restore or takeover.
            let isEnd = messages.last.map { $0.offset + 1 == shown.next || $0.revision.number <= keys.first } ?? true
            let isRight =
                expected == [shown.messages, shown.first, Int64(shown.bytes)] && isEnd
                && (request.topic.isEmpty || consumers == positions)
            try require(isRight, .k8, "returns \(brief(shown)) for \(messages.map(\.offset))")
        }
    }
}

extension Claim {
    fileprivate func isShown(by message: ClaimMessage) -> Bool {
        message.state == .taken
            && [name.value, record.owner, record.original]
                == [message.value, message.owner, message.original].map { Array($0.utf8) }
            && record.token.number == message.token && record.lease.rawValue == message.lease
            && record.metadata == message.metadata
            && record.expires / 1_000_000 == message.endsMilliseconds
    }
}

extension ClaimStep {
    /// Whether this command is what `change` requested. Normalised values are not compared.
    package func isAsked(by change: ClaimChange) -> Bool {
        let asked = Terms(lease: LeaseID(change.lease), milliseconds: change.milliseconds)
        let isSame =
            switch action {
            case .claim(let original, let terms, let metadata):
                change.action == (options.contains(.restores) ? .restore : .claim)
                    && (change.drawnCharacters > 0 || original == Array(change.value.utf8))
                    && terms == asked && metadata == change.metadata
            case .claimFree(_, let terms, let metadata):
                change.action == .claim && terms == asked && metadata == change.metadata
            case .confirm(let terms): change.action == .confirm && terms == asked
            case .release: change.action == .release
            case .transfer(let receiver): change.action == .transfer && receiver == Array(change.newOwner.utf8)
            case .rename(_, let original, let terms, let metadata):
                change.action == .rename && original == Array(change.newValue.utf8) && terms == asked
                    && metadata == change.metadata
            case .block(let milliseconds): change.action == .block && milliseconds == change.milliseconds
            case .blockAsWritten(let original, let milliseconds):
                change.action == (owner.isEmpty ? .block : .quarantine) && original == Array(change.value.utf8)
                    && milliseconds == change.milliseconds
            case .unblock: change.action == .unblock
            }
        let isOwned = change.action != .block && change.action != .unblock
        return isSame && name.namespace == Array(change.namespace.utf8)
            && (!isOwned || owner == Array(change.owner.utf8))
            && (!isOwned || change.action == .claim || token == change.token)
    }
}

extension CommittedHistory {
    /// Whether the name is used both as a lock and as an election, or has a candidate without its key. The first entry
    /// of one queue may then still have to wait.
    func mayBeBehindOthers(_ name: [UInt8], at revision: Int64) -> Bool {
        let candidates = keys.list(.prefix(SystemKeyspace.prefix + "candidate/".utf8 + name), at: revision)
        return keys.list(EtcdLockQueue(name).range, at: revision).contains { $0.value.isEmpty }
            || !keys.list(.prefix(SystemKeyspace.prefix + "lock-key/".utf8 + name), at: revision).isEmpty
            || candidates.contains { keys[EtcdLockQueue(name).key(of: $0.lease), at: revision]?.created != $0.created }
    }
}
