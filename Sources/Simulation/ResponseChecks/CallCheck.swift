internal import ClientCore
internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Simulation

/// Follows one call, and checks how it ends.
final class CallCheck: CallObservation {
    let call: ObservedCall
    let checker: ResponseChecker
    let beganAt: Duration
    private(set) var window: Window
    private(set) var stream: (any StreamCheck)?
    /// The call's request ID, in the form in which the log stores it.
    private(set) var requestID: String?
    var attempts = CallAttempts()
    private let close: () -> Void

    /// Reads that are linearizable unless their request says otherwise. Writes always are.
    private static let linearizableReads: [AnyMethod] = [
        .kvRange, .leaseTimeToLive, .leaseLeases, .topicsDescribe, .locksDescribe, .uniqueFind, .uniqueList,
        .uniqueNamespaces,
        .partitionsTable, .partitionsPlan, .partitionsFind, .fencesCheck, .electionLeader, .auditRead, .queuesStatus,
        .queuesFailed,
    ]

    init(_ call: ObservedCall, _ checker: ResponseChecker, close: @escaping () -> Void) {
        (self.call, self.checker, self.close) = (call, checker, close)
        (window, beganAt) = (checker.window(at: call.endpoints), checker.run?.elapsed ?? .zero)
    }

    deinit { close() }

    func received(_ message: [UInt8]) {
        // A stream may wait for a member for a long time.
        if stream == nil, window.history == nil {
            window = checker.window(at: call.endpoints)
            window.isOpenEnded = true
        }
        report {
            if stream == nil { stream = try makeStreamCheck() }
            try stream?.take(message, in: window)
        }
    }

    func makeStreamCheck() throws -> (any StreamCheck)? {
        switch call.method {
        case .watch: try WatchCheck(decode(call.message), of: call.user, fields: call.fields)
        case .topicsSubscribe: try SubscriptionCheck(decode(call.message))
        default: nil
        }
    }

    func ended(_ end: ObservedCall.End, requestID: String?) {
        close()
        self.requestID = requestID.map(Self.loggedID)
        report {
            if try isSerializable() || requestID?.hasPrefix("u/") == true { window.isOpenEnded = true }
            try checkAttempts(endingWith: end)
            switch end {
            case .response(let message, let isShortened): try check(message, isShortened: isShortened)
            case .error(let failure): try check(failure)
            }
        }
    }

    func report(_ body: () throws -> Void) {
        guard let run = checker.run, !run.isCallerDead, window.history != nil else { return }
        do {
            try body()
        } catch {
            let finding = error as? Finding ?? Finding(.k8, "has a message that cannot be decoded: \(error)")
            run.violate(
                finding.invariant,
                "\(call.method.name) from \(beganAt), revisions \(window.revisions), \(finding.text.prefix(1_500))")
        }
    }

    func decode<Message: ProtobufMessage>(_ bytes: [UInt8]) throws -> Message {
        try Message(decoding: bytes, limits: .response)
    }

    private func isSerializable() throws -> Bool {
        switch call.method {
        case .uniqueFind: try (decode(call.message) as FindClaimsRequest).serializable
        case .uniqueList: try (decode(call.message) as ListClaimsRequest).serializable
        default: try operation()?.reads?.allSatisfy(\.serializable) ?? false
        }
    }

    /// The call's request as an operation on keys; nil for other calls.
    func operation() throws -> RequestOp? {
        switch call.method {
        case .kvRange: RequestOp(request: .range(try decode(call.message)))
        case .kvPut: RequestOp(request: .put(try decode(call.message)))
        case .kvDeleteRange: RequestOp(request: .deleteRange(try decode(call.message)))
        case .kvTxn: RequestOp(request: .txn(try decode(call.message)))
        default: nil
        }
    }

    // MARK: Responses

    private func check(_ message: [UInt8], isShortened: Bool) throws {
        guard let history = window.history else { return }
        if call.method == .leaseKeepAlive { return try checkKeepAlive(decode(message), history) }
        if call.method == .locksWait { return try checkWait(decode(call.message), history) }
        if Self.fencedAdministration.contains(call.method) { return try checkFencesOfPlainWrite(history) }
        guard call.method.effect == .conditionalWrite || Self.linearizableReads.contains(call.method) else { return }
        // The header is the first field of each of these responses.
        let revision = try (decode(message) as CompactionResponse).header?.revision ?? 0
        try require(
            revision >= call.minRevision, .k1, "has revision \(revision), and its client has seen \(call.minRevision)")
        guard revision >= history.keys.first || !window.isOpenEnded else { return }
        try require(window.revisions.contains(revision), .k1, "has revision \(revision)")
        if let operation = try operation() {
            if !isShortened { try check(operation, message, at: revision, history) }
        } else {
            try checkLeases(message, at: revision, history)
            try checkRegistryRead(message, at: revision, history)
        }
        guard let requestID, try operation()?.reads == nil else { return }
        guard let execution = history.requests[requestID, of: call.user ?? ""] else {
            return try require(window.isOpenEnded, .k4, "has succeeded, and the log does not have request \(requestID)")
        }
        // A lock request that had to wait returns the revision at which it got the lock.
        try require(
            execution.outcome.revision.number == revision
                || (call.method == .locksTake && execution.outcome.revision.number < revision), .k6,
            "has revision \(revision), and its entry \(execution.outcome.revision.number)")
        guard execution.moment > history.firstMoment else { return }
        // With a named request ID, the entry may come from another call, which had other tokens.
        if requestID.hasPrefix("c/") { try checkFences(history.moments[execution.moment].conditions.fences) }
        if !isShortened { try checkRegistryWrite(message, at: execution.moment, history) }
    }

    /// L5: the entry must carry exactly the call's fencing tokens, because the model validates only the tokens in the
    /// entry.
    private func checkFences(_ logged: [Fence]) throws {
        let sent = call.fences.compactMap { $0.split(separator: "=").last.flatMap { Int64($0) } }
        try require(
            Set(sent) == Set(logged.map(\.token)), .l5,
            "has the tokens \(call.fences), and its entry \(logged.map(\.token))")
    }

    private static let fencedAdministration: [AnyMethod] = [.userAdd, .roleAdd, .quotasSet, .memberUpdate]

    /// L5 for a write without a request ID: some entry must carry the call's fencing tokens. A membership change
    /// carries none, so its tokens must be valid at that moment.
    private func checkFencesOfPlainWrite(_ history: CommittedHistory) throws {
        let moments = history.moments[window.moments]
        guard !call.fences.isEmpty, moments.first?.featureLevel ?? 0 >= CommandSet.floor else { return }
        let sent = Set(call.fences.compactMap { $0.split(separator: "=").last.flatMap { Int64($0) } })
        let isChecked = moments.contains { moment in
            guard call.method == .memberUpdate else {
                return moment.command?.isFencedAdministration == true
                    && Set(moment.conditions.fences.map(\.token)) == sent
            }
            let entries = history.keys.list(.prefix(FencedLockQueue.places), at: moment.revision)
            return moment.isConfiguration && sent.isSubset(of: entries.map(\.created.number))
        }
        try require(isChecked, .l5, "has succeeded, and no entry has checked the tokens \(call.fences)")
    }

    private func check(_ operation: RequestOp, _ message: [UInt8], at revision: Int64, _ history: CommittedHistory)
        throws
    {
        let response: ResponseOp =
            switch operation.request {
            case .range: ResponseOp(response: .range(try decode(message)))
            case .put: ResponseOp(response: .put(try decode(message)))
            case .deleteRange: ResponseOp(response: .deleteRange(try decode(message)))
            case .txn, nil: ResponseOp(response: .txn(try decode(message)))
            }
        // The write that made the first revision of the model is not known.
        if revision == history.keys.first, window.isOpenEnded, operation.reads == nil { return }
        let (found, results) = (
            response.withoutHeaders,
            window.results(of: withItemsOfFirstWrite(operation, history), at: revision, order: response.keys)
        )
        try require(
            results.contains { $0.response == found || ($0.response == nil && $0.errors.isEmpty) }, .k8,
            "at revision \(revision): \(brief(operation)) returns \(brief(found)); the model has \(results.map { $0.response.map(brief) ?? "\($0.errors)" }), and the changes \(history.keys.changes(at: revision).map(\.current.text))"
        )
        for read in operation.reads ?? [] {
            let range = KeyRange(key: read.key, end: read.rangeEnd)
            let isPermitted = history.moments(at: revision).contains { history.mayRead(range, as: call.user, at: $0) }
            try require(isPermitted, .r1, "lets \(call.user ?? "a client without a user") read \(read.key.text)")
        }
    }

    private func checkKeepAlive(_ response: LeaseKeepAliveResponse, _ history: CommittedHistory) throws {
        let lease = LeaseID(try (decode(call.message) as LeaseKeepAliveRequest).id)
        guard response.ttl > 0 else {
            return try require(
                window.lacks(lease) || window.hasBroken(lease), .k9, "does not find lease \(lease.rawValue)")
        }
        let isRenewed = window.moments.dropFirst().contains { moment in
            guard case .renewLeases(let renewed) = history.moments[moment].command else { return false }
            return renewed.contains(lease) && history.lease(lease, at: moment)?.seconds == response.ttl
        }
        try require(isRenewed, .l1, "has TTL \(response.ttl), and no entry renews lease \(lease.rawValue) for it")
    }

    private func checkLeases(_ message: [UInt8], at revision: Int64, _ history: CommittedHistory) throws {
        let moments = history.moments(at: revision).clamped(to: window.moments)
        switch call.method {
        case .leaseGrant:
            let (request, response): (LeaseGrantRequest, LeaseGrantResponse) = (
                try decode(call.message), try decode(message)
            )
            // A member may raise the TTL to its minimum, which is at most 2 seconds in simulations.
            let isAsked =
                (request.ttl...max(request.ttl, 2)).contains(response.ttl) && [0, response.id].contains(request.id)
            let isGranted = moments.contains { history.lease(LeaseID(response.id), at: $0)?.seconds == response.ttl }
            try require(isAsked && isGranted, .k8, "returns \(response) for \(request)")
        case .leaseTimeToLive:
            let (request, response): (LeaseTimeToLiveRequest, LeaseTimeToLiveResponse) = (
                try decode(call.message), try decode(message)
            )
            let keys = history.keys.list(.all, at: revision).filter { request.keys && $0.lease.rawValue == request.id }
                .map(\.key)
            let isRight = moments.contains { moment in
                guard let life = history.lease(LeaseID(request.id), at: moment) else { return response.ttl == -1 }
                let (deadline, time) = (
                    life.deadlines.last { $0.moment <= moment }?.time ?? 0, history.moments[moment].time
                )
                return response.grantedTTL == life.seconds && response.keys == keys
                    && (0...Int64((deadline - min(deadline, time)) / 1_000_000_000)).contains(response.ttl)
            }
            try require(isRight, .k8, "returns \(response)")
        case .leaseLeases:
            let listed = try (decode(message) as LeaseLeasesResponse).leases.map { LeaseID($0.id) }
            try require(
                moments.contains { history.leases(at: $0).sorted() == listed.sorted() }, .k8,
                "lists \(listed.map(\.rawValue))")
        default: break
        }
    }
}

extension CommittedHistory.LeaseLife {
    /// The TTL in seconds, rounded up as in responses.
    package var seconds: Int64 { Int64((milliseconds + 999) / 1_000) }
}

/// A message without its empty fields and the names of its types, and with bytes as text.
package func brief(_ value: Any) -> String {
    if let bytes = value as? [UInt8] { return bytes.isEmpty ? "" : bytes.text }
    let children = Mirror(reflecting: value).children
    guard !children.isEmpty else { return ["0", "false", "nil", "[]"].contains("\(value)") ? "" : "\(value)" }
    let fields = children.map { ($0.label, brief($0.value)) }.filter { !$0.1.isEmpty }
    if fields.count == 1, ["some", "rawValue", "request", "response"].contains(fields[0].0) { return fields[0].1 }
    return fields.isEmpty
        ? "" : "{" + fields.map { label, text in label.map { "\($0) \(text)" } ?? text }.joined(separator: ", ") + "}"
}
