internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Protobuf
internal import Replica

/// Writes that are executed once, and writes that require current fencing tokens.
extension ServiceHost {
    /// Rejects the write if the command does not support conditions, and adds the digest for a request ID.
    ///
    /// - Parameter content: two requests with the same request ID are the same if this is equal.
    func bind(
        _ conditions: inout Conditions, to command: Command, _ call: Call, _ content: @autoclosure () -> [UInt8]
    ) throws(RequestError) {
        if !command.mayHaveConditions { try rejectConditions(of: call) }
        guard let id = conditions.operation else { return }
        try checkShare(for: id, call)
        var digest = StableHash()
        digest.add(content())
        conditions.digest = digest.value
    }

    /// Writes that are not a single command: they may take several, or none.
    static func isServedWithoutConditions(_ method: EtcdMethod) -> Bool {
        switch method {
        case .lock, .electionCampaign, .memberAdd, .memberRemove, .memberUpdate, .memberPromote, .moveLeader,
            .migrationApply, .upgradeFinish, .auditConfigure, .quotasSet, .quotasClear:
            true
        default: false
        }
    }

    /// Rejects a call with conditions that would not be checked, instead of ignoring them.
    func rejectConditions(of call: Call) throws(RequestError) {
        guard call.requestIDField != .absent || !call.fences.isEmpty else { return }
        throw RequestError(
            .invalidArgument, "holdfast: this method does not support holdfast-request-id or holdfast-fence")
    }

    /// Fills empty conditions from the call's metadata. Rejects the write if they are malformed.
    func readConditions(of call: Call, into conditions: inout Conditions) throws(RequestError) {
        switch call.requestIDField {
        case .absent: break
        case .valid(let id, let acknowledged): (conditions.operation, conditions.acknowledged) = (id, acknowledged)
        case .malformed:
            throw RequestError(
                .invalidArgument,
                "holdfast: holdfast-request-id must be c/<client>/<sequence>, or u/<text>;expires=<cluster time in milliseconds>"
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
            if case .item = fence.resource, node?.state.hasCorrectedRules != true {
                throw RequestError(
                    .failedPrecondition,
                    "holdfast: the token of a queue item needs feature level \(Command.correctedRulesLevel): run `holdfast upgrade finish`"
                )
            }
            conditions.fences.append(fence)
        }
    }
}

extension RequestError {
    /// An error that depends on the state and goes beyond etcd's API. Its code is sent in the details of the status.
    init(_ rejection: RegistryError) {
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
