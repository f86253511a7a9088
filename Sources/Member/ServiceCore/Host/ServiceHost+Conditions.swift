internal import Bytes
package import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica

/// Writes that are executed once, and writes that require current fencing tokens.
extension ServiceHost {
    /// Adds the digest for a request ID. Removes tokens that the command cannot carry: they were checked before.
    ///
    /// - Parameter content: two requests with the same request ID are the same if this is equal.
    func bind(
        _ conditions: inout Conditions, to command: Command, _ call: Call, _ content: @autoclosure () -> [UInt8]
    ) throws(RequestError) {
        guard command.mayHaveConditions else {
            guard call.methodIndex.map({ services.rules[$0].effect }) != .conditionalWrite else {
                throw unexpected("the command of a conditional write cannot carry conditions")
            }
            return conditions = Conditions(fences: command.isFencedAdministration ? try loggedFences(of: call) : [])
        }
        guard let id = conditions.operation else { return }
        try checkShare(for: id, call)
        conditions.digest = digest(of: content(), command, id, call)
    }

    private static let newItemsField = Array(NewItems.field.utf8)

    /// The digest that binds a request ID to its contents. If the first write has said that it adds queue items, the
    /// digest leaves out their IDs, because a client generates new ones each time that it sends the write.
    private func digest(of content: [UInt8], _ command: Command, _ id: ClientRequestID, _ call: Call) -> UInt64 {
        func digest(_ bytes: [UInt8]) -> UInt64 {
            var hash = StableHash()
            hash.add(bytes)
            return hash.value
        }
        guard case .named = id, case let items = command.newItemIDs, !items.isEmpty else {
            return digest(content)
        }
        let (bare, user) = (digest(content.blanking(items)), (try? user(of: call)) ?? UserName(""))
        let stored = node.state.storedID(for: id, of: user, at: node.state.time)
        let addsItems = call.number(of: Self.newItemsField) == 1
        let isBare = addsItems || node.state.operations.digest(of: stored, of: user, at: node.state.time) == bare
        return isBare ? bare : digest(content)
    }

    /// Whether a call is a retry that gets its stored result. What has changed since the first attempt is then no
    /// reason to reject it.
    package func isRetry(_ call: Call?) -> Bool {
        guard let call, case .valid(let id, _) = call.requestIDField else { return false }
        let user = (try? user(of: call)) ?? UserName("")
        let stored = node.state.storedID(for: id, of: user, at: node.state.time)
        return node.state.operations.hasResult(stored, of: user, at: node.state.time)
    }

    /// The fencing tokens of a call. Rejects it if its conditions are malformed.
    package func fences(of call: Call) throws(RequestError) -> [Fence] {
        guard call.hasConditions else { return [] }
        var conditions = Conditions()
        try readConditions(of: call, into: &conditions)
        return conditions.fences
    }

    /// The fencing tokens that the log entry of a plain write carries. Members can be changed below the floor, where an
    /// entry has no place for tokens. Only the read before the write checks them there.
    package func loggedFences(of call: Call) throws(RequestError) -> [Fence] {
        node.isBelowFloor ? [] : try fences(of: call)
    }

    /// Rejects a call whose fencing tokens are not valid in this member's state. That state is current only after a
    /// linearizable read.
    ///
    /// - Parameter user: whose permissions count; nil for the caller's.
    func check(_ fences: [Fence], of call: Call, as user: UserName? = nil) throws(RequestError) {
        guard !fences.isEmpty else { return }
        let (state, time) = (node.state, node.state.time)
        if isAuthEnabled {
            let caller = if let user { Principal(user, at: state.auth.revision) } else { try principal(of: call) }
            if let denial = state.auth.readError(fences, caller) { throw RequestError(denial) }
        }
        if let rejection = state.rejection(of: fences, at: time) { throw RequestError(rejection) }
    }

    /// Runs `body` if the call's tokens are still valid. For a call that has taken long since it was admitted.
    package func whileFencesHold(
        _ call: Call, as user: UserName? = nil, _ body: @escaping () throws(RequestError) -> Void
    ) throws(RequestError) {
        let fences = try fences(of: call)
        guard !fences.isEmpty else { return try body() }
        read(call) { [unowned self] () throws(RequestError) in
            try check(fences, of: call, as: user)
            try body()
        }
    }

    /// Fills empty conditions from the call's metadata. Rejects the write if they are malformed.
    func readConditions(of call: Call, into conditions: inout Conditions) throws(RequestError) {
        switch call.requestIDField {
        case .absent: break
        case .valid(let id, let acknowledged): (conditions.operation, conditions.acknowledged) = (id, acknowledged)
        case .malformed:
            if let name = call.unknownField {
                throw RequestError(
                    .invalidArgument,
                    "holdfast: the metadata \(name) is not known; a fencing token is holdfast-fence, and a request ID holdfast-request-id"
                )
            }
            throw RequestError(
                .invalidArgument,
                "holdfast: holdfast-request-id must be given once, as u/<text of 1 to \(ClientRequestLimits.nameBytesMax) bytes>, or as c/<client>/<sequence>"
            )
        }
        let fences = call.fences
        guard fences.count <= Conditions.fencesMax else {
            throw RequestError(
                .invalidArgument, "holdfast: a write can have at most \(Conditions.fencesMax) fencing tokens")
        }
        for text in fences {
            guard let fence = ConditionsText.fence(text) else {
                throw RequestError(
                    .invalidArgument,
                    "holdfast: holdfast-fence must be lock/<name>=<token>, held/<name>=<token>, claim/<namespace>/<value>=<token>, partition/<group>/<number>=<epoch>, item/<queue>/<id>=<token> or lease/<id>=<token>"
                )
            }
            conditions.fences.append(fence)
        }
    }
}

extension RequestError {
    /// An error that depends on the state and goes beyond etcd's API. Its code is sent in the details of the status.
    package init(_ rejection: RegistryError) {
        let outcome: Outcome = rejection.code == .operationForgotten ? .unknown : .notApplied
        let status: StatusCode =
            switch rejection.code {
            case .limit: .resourceExhausted
            case .busy: .unavailable
            default: .failedPrecondition
            }
        let all = [rejection] + rejection.others
        self.init(status, "holdfast: \(Self.text(of: all))", outcome: outcome)
        reasons = all.map { Reason(code: $0.code.name, current: $0.current, part: $0.part) }
        if rejection.code == .limit { errorClass = StoredReason.errorClass(ofLimit: rejection) }
    }

    /// Converts an error that the member finds itself, and that is not stored.
    init(_ rejection: RegistryError, _ errorClass: ErrorClass) {
        self.init(rejection)
        self.errorClass = errorClass
    }

    /// Maximum size of the message. Trailers contain it twice, in addition to all codes, and clients reject more than 8 KiB of trailers.
    private static let textBytesMax = 640

    /// Lists as many errors as there is room for, and the number of further ones.
    private static func text(of rejections: [RegistryError]) -> String {
        var reported: [String] = []
        var left = textBytesMax
        for rejection in rejections {
            let text = "\(rejection.code.name): \(StoredReason.text(of: rejection.reason))"
            guard text.utf8.count <= left else {
                if reported.isEmpty { reported.append(String(decoding: text.utf8.prefix(left), as: UTF8.self) + "…") }
                break
            }
            reported.append(text)
            left -= text.utf8.count
        }
        if reported.count < rejections.count { reported.append("and \(rejections.count - reported.count) more") }
        return reported.joined(separator: "; ")
    }
}
