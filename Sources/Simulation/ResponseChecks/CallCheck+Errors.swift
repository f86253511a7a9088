internal import ClientCore
internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import MVCC
internal import Simulation

/// K9: an error needs a reason in the model, or a fault.
extension CallCheck {
    /// After this time without a fault, clients must have reconnected and the cluster must have a leader.
    private static let recoveryTime = Duration.seconds(15)
    /// Error codes that only the state machine returns, so the log must have an entry with that result.
    private static let codesOfEntries = [
        "TAKEN", "EXPIRED", "NOT_OWNER", "QUARANTINED", "OPID_ABANDONED", "OPID_FORGOTTEN",
    ]

    /// Errors that a member detects before it changes anything.
    private static let rejections: Set<ErrorClass> = [.split, .tooLarge, .quota, .writeRate, .noSpace]

    func check(_ error: ObservedCall.Failure) throws {
        guard let history = window.history else { return }
        if let requestID, requestID.hasPrefix("c/") {
            try require(
                !(error.mayBeApplied && error.isOnlyAttempt && Self.rejections.contains(error.errorClass)), .k9,
                "was rejected at its only attempt, but is said to be perhaps applied: \(error.message)")
        }
        try require(
            isJustified(error, history), .k9,
            "fails with \(error.code) (\(error.errorClass.rawValue)): \(error.message); the request is \(try? operation().map(brief) ?? call.message.text, default: "")"
        )
    }

    private func isJustified(_ error: ObservedCall.Failure, _ history: CommittedHistory) -> Bool {
        if let known = error.etcdError, [.compacted, .futureRevision, .leaseNotFound, .keyNotFound].contains(known) {
            return (try? isJustified(known, history)) == true
        }
        // After a restore, the model's first revision is above 1.
        if error.errorClass == .restored { return history.keys.first > 1 }
        // The reader may have read from a cluster that was restored once, and then replaced by a second restore.
        if error.errorClass == .otherHistory, call.method == .topicsDescribe {
            return checker.run.map { $0.recoveries > 1 } ?? true
        }
        let code = error.code
        var isInLog: Bool { window.hasRejection { $0.name == code } }
        var isBusyInLog: Bool { window.hasRejection { $0 == .busy } }
        switch code {
        case "unavailable", "timed out":
            return isOutageJustified(code)
                || window.revisions.contains { history.keys[Recovery.key, at: $0] != nil } && isBusyInLog
                // A sequence waits for a clock that has gone back.
                || call.method == .uniqueAllocate && isBusyInLog
        case "exhausted", "LIMIT": return isInLog || isLimitJustified(error, history)
        case "denied": return (try? isDenialJustified(history)) == true
        case "STALE_TOKEN", "NOT_FOUND", "OFFSET_GONE":
            return isInLog || (try? isMissingJustified(code, history)) == true
        case "OPID_MISMATCH": return isInLog || requestID.map(history.requests.hasOtherExpiry(of:)) == true
        // Invalid responses, and errors inside a member. etcd has no better code for those of its locks and of MoveLeader.
        case "failed":
            return call.method == .moveLeader || (try? isEtcdLockErrorJustified(error.etcdError, history)) == true
        default: return isInLog || !Self.codesOfEntries.contains(code)
        }
    }

    private func isJustified(_ error: EtcdError, _ history: CommittedHistory) throws -> Bool {
        if let operation = try operation() {
            // A write with a named request ID may return a result that was stored before a restore.
            if window.isOpenEnded, operation.reads == nil, history.keys.first > 1 { return true }
            return window.results(of: operation).contains { $0.errors.contains(error) }
        }
        if call.method == .leaseRevoke {
            return window.lacks(LeaseID(try (decode(call.message) as LeaseRevokeRequest).id))
        }
        guard call.method.effect == .conditionalWrite else { return true }
        return window.applied.contains {
            if case .failure(let failure) = $0.outcome.result { failure.message == error.message } else { false }
        }
    }

    private func isEtcdLockErrorJustified(_ error: EtcdError?, _ history: CommittedHistory) throws -> Bool {
        func isDeleted(_ name: [UInt8], _ lease: Int64) -> Bool {
            let key = EtcdLockQueue(name).key(of: LeaseID(lease))
            return window.hasBroken(LeaseID(lease))
                || window.revisions.dropFirst().contains {
                    history.keys[key, at: $0 - 1] != nil && history.keys[key, at: $0] == nil
                }
        }
        switch (call.method, error) {
        case (.lock, .sessionExpired):
            let request: EtcdAPI.LockRequest = try decode(call.message)
            return isDeleted(request.name, request.lease)
        case (.electionCampaign, .electionNotLeader):
            let request: CampaignRequest = try decode(call.message)
            return isDeleted(request.name, request.lease)
        case (.electionProclaim, .electionNotLeader):
            guard let leader = try (decode(call.message) as ProclaimRequest).leader else { return false }
            return window.revisions.contains { history.keys[leader.key, at: $0]?.created.number != leader.revision }
        case (.electionLeader, .electionNoLeader):
            let queue = EtcdLockQueue(try (decode(call.message) as LeaderRequest).name)
            let waits = [Recovery.key, FencedLockQueue.delays + LockName.electionDelays + queue.name]
            return window.revisions.contains { revision in
                let first = history.keys.list(queue.range, at: revision).filter { $0.key == queue.key(of: $0.lease) }
                    .min { $0.created < $1.created }
                return first.map { window.hasBroken($0.lease) } != false
                    || history.mayBeBehindOthers(queue.name, at: revision)
                    || waits.contains { history.keys[$0, at: revision] != nil }
            }
        default: return false
        }
    }

    private func isOutageJustified(_ code: String) -> Bool {
        guard let run = checker.run, let since = run.servingSince(at: call.endpoints),
            since + Self.recoveryTime < beganAt
        else { return true }
        // An operator may end waits and streams, and a caller may set a short timeout.
        let waits = call.method.shape != .unary || call.method == .locksWait
        return waits || run.hasHadShortage || (code == "timed out" && run.elapsed - beganAt < .seconds(1))
    }

    private func isLimitJustified(_ error: ObservedCall.Failure, _ history: CommittedHistory) -> Bool {
        if error.errorClass == .quota || error.errorClass == .writeRate {
            return history.moments.contains { moment in
                guard case .policy(.quota(let quota)) = moment.command else { return false }
                let isNamed = error.message.utf8.firstRange(of: quota.description.utf8) != nil
                return isNamed
                    && (error.errorClass == .writeRate
                        ? quota.writesPerSecond > 0 : call.method == .watch && quota.watchers > 0)
            } || history.keys.first > 1
        }
        if error.etcdError == .noSpace, window.moments.contains(where: { history.moments[$0].hasNoSpace }) {
            return true
        }
        // A new policy moves claims, and all these moves must fit into one request.
        if call.method == .uniqueDefine, checker.run?.hasSmallRequests == true { return true }
        return (error.errorClass == .tooLarge && call.message.count > 512 << 10) || checker.run?.hasHadShortage == true
    }

    private func isDenialJustified(_ history: CommittedHistory) throws -> Bool {
        // Auth tokens expire, and passwords change.
        guard call.user == "root" || call.method == .kvRange else { return true }
        let read = try operation()?.reads?.first
        let range = read.map { KeyRange(key: $0.key, end: $0.rangeEnd) } ?? .all
        return !history.hasAuthentication(for: call.user, in: window.moments)
            || window.moments.contains { !history.mayRead(range, as: call.user, at: $0) }
            || call.user != "root" && (hidesOwners(in: range, history) || mayHaveForeignTopic(range, history))
    }

    /// Whether the range begins among the locks of consumers, and is not within that of a consumer of a topic that the user may read.
    private func mayHaveForeignTopic(_ range: KeyRange, _ history: CommittedHistory) -> Bool {
        let prefix = FencedLockQueue.places + "holdfast/consumers/".utf8
        guard range.key.starts(with: prefix) else { return false }
        let parts = range.key.dropFirst(prefix.count).split(separator: 0, omittingEmptySubsequences: false)
        guard parts.count > 1 else { return true }
        guard let topic = parts[0].lastIndex(of: UInt8(ascii: "/")).flatMap({ Topic(Array(parts[0][..<$0])) }) else {
            return false
        }
        return window.moments.contains { !history.mayRead(KeyRange(key: topic.recordKey), as: call.user, at: $0) }
    }

    /// Whether the range begins among the claims of a namespace that hides its owners.
    private func hidesOwners(in range: KeyRange, _ history: CommittedHistory) -> Bool {
        let all = ClaimName.namespaceKey([])
        return window.revisions.contains { revision in
            history.keys.list(.prefix(all), at: revision).contains {
                UniqueNamespace($0.value).hidesOwners
                    && range.key.starts(with: ClaimName.claims(in: Array($0.key.dropFirst(all.count))))
            }
        }
    }

    /// Whether the cluster's state justifies an error that says that something is missing.
    private func isMissingJustified(_ code: String, _ history: CommittedHistory) throws -> Bool {
        switch call.method {
        case .locksWait:
            let request: PlaceRequest = try decode(call.message)
            return window.revisions.contains { revision in
                Self.names([request.name] + request.names, request.election).contains { name in
                    let range = request.election.isEmpty ? FencedLockQueue(name)?.range : EtcdLockQueue(name).range
                    let entry = range.flatMap {
                        history.keys.list($0, at: revision).first { $0.created.number == request.token }
                    }
                    return entry.map { window.hasBroken($0.lease) } ?? true
                }
            }
        case .topicsDescribe:
            return Topic(Array(try (decode(call.message) as DescribeTopicsRequest).topic.utf8)).map {
                window.lacks($0.recordKey)
            } ?? true
        case .topicsSubscribe: return (try stream ?? makeStreamCheck())?.mayEnd(with: code, in: window) ?? true
        case .uniqueFind:
            return window.lacks(
                ClaimName.namespaceKey(Array(try (decode(call.message) as FindClaimsRequest).namespace.utf8)))
        case .uniqueRemove:
            return window.lacks(
                ClaimName.namespaceKey(Array(try (decode(call.message) as RemoveNamespaceRequest).name.utf8)))
        case .uniqueChange:
            return try (decode(call.message) as ChangeClaimsRequest).changes.contains {
                window.lacks(ClaimName.namespaceKey(Array($0.namespace.utf8)))
            }
        // A member checks the tokens of a transaction that only reads.
        case .kvTxn: return try !call.fences.isEmpty && operation()?.reads != nil
        default: return call.method.effect != .conditionalWrite
        }
    }
}
