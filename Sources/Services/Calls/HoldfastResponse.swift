internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf

/// Encodes results of the state machine as responses of package `holdfast.v1`.
enum HoldfastResponse {
    static func registry(_ result: RegistryResult, _ header: ResponseHeader) -> [UInt8] {
        var bytes =
            switch result.answer {
            case .fence(let highest): fence(highest, header)
            case .hold(let answer): hold(answer, header)
            case .topic(let answer): topic(answer, header)
            case .unique(let answer): unique(answer, header)
            case .partitions(let member): partitions(member, header)
            case nil: headerAlone(header)
            }
        if let transaction = result.transaction {
            bytes.appendField(transactionField, EtcdResponse.transaction(transaction, header))
        }
        return bytes
    }

    private static func headerAlone(_ header: ResponseHeader) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendField(1, header)
        return bytes
    }

    private static func topic(_ result: TopicResult, _ header: ResponseHeader) -> [UInt8] {
        switch result {
        case .configured(let isNew):
            var answer = ConfigureTopicResponse()
            (answer.header, answer.created) = (header, isNew)
            return answer.encoded()
        case .published(let first):
            var answer = PublishResponse()
            (answer.header, answer.offset) = (header, first)
            return answer.encoded()
        case .committed(let offset):
            var answer = CommitResponse()
            (answer.header, answer.offset) = (header, offset)
            return answer.encoded()
        case .deleted:
            var answer = DeleteTopicResponse()
            answer.header = header
            return answer.encoded()
        }
    }

    private static func partitions(_ member: Revision, _ header: ResponseHeader) -> [UInt8] {
        var answer = PartitionsResponse()
        (answer.header, answer.member) = (header, member.number)
        return answer.encoded()
    }

    /// The number of the field, in every request that changes a registry and in its response.
    private static let transactionField = 15

    static func fence(_ highest: Int64, _ header: ResponseHeader) -> [UInt8] {
        var answer = FenceResponse()
        answer.header = header
        answer.highest = highest
        return answer.encoded()
    }

    private static func hold(_ result: FencedLockResult, _ header: ResponseHeader) -> [UInt8] {
        switch result {
        case .placed(let token, let isHeld, let behind):
            var answer = AcquireResponse()
            answer.header = header
            answer.token = token
            answer.held = isHeld
            answer.behind = UInt64(behind)
            return answer.encoded()
        case .released:
            var answer = PlaceResponse()
            answer.header = header
            return answer.encoded()
        }
    }

    static func operation(_ result: ClientRequestResult, _ header: ResponseHeader) -> [UInt8] {
        switch result {
        case .opened(let client):
            var answer = OpenResponse()
            answer.header = header
            answer.client = client
            answer.idleMilliseconds = ClientRequestLimits.idleNanoseconds / 1_000_000
            answer.sequencesKept = UInt64(ClientRequestLimits.sequencesMax)
            return answer.encoded()
        case .closed(let isKnown):
            var answer = CloseResponse()
            answer.header = header
            answer.known = isKnown
            return answer.encoded()
        case .settled(let settlement): return outcome(settlement, header).encoded()
        }
    }

    private static func outcome(_ settlement: ClientRequestOutcome, _ header: ResponseHeader) -> OutcomeResponse {
        var answer = OutcomeResponse()
        answer.header = header
        switch settlement {
        case .forgotten(let rejection): answer.message = RequestError(rejection).message
        case .notApplied: answer.state = .notApplied
        case .applied(let result, let revision, let isWhole):
            answer.state = .applied
            answer.revision = revision.number
            answer.shortened = !isWhole
            var first = header
            first.revision = revision.number
            switch result {
            case .failure(let error): answer.reject(RequestError(error))
            case .success(.rejected(let rejection)): answer.reject(RequestError(rejection))
            case .success(let result): (answer.answerType, answer.answer) = message(result, first)
            }
        }
        return answer
    }

    /// The response that a write received, and the name of its message.
    private static func message(_ result: Answer, _ header: ResponseHeader) -> (String, [UInt8]) {
        switch result {
        case .put(let put): ("etcdserverpb.PutResponse", EtcdResponse.put(put, header).encoded())
        case .deleteRange(let delete):
            ("etcdserverpb.DeleteRangeResponse", EtcdResponse.deleteRange(delete, header).encoded())
        case .transaction(let result): ("etcdserverpb.TxnResponse", EtcdResponse.transaction(result, header))
        case .compact: ("etcdserverpb.CompactionResponse", CompactionResponse(header: header).encoded())
        case .grantLease(let lease, let timeToLive):
            ("etcdserverpb.LeaseGrantResponse", EtcdResponse.grantLease(lease, timeToLive, header).encoded())
        case .revokeLease: ("etcdserverpb.LeaseRevokeResponse", LeaseRevokeResponse(header: header).encoded())
        case .registry(let result): registryMessage(result, header)
        default: unreachable("these answer no command that has conditions")
        }
    }

    private static func registryMessage(_ result: RegistryResult, _ header: ResponseHeader) -> (String, [UInt8]) {
        let name =
            switch result.answer {
            case .fence: FenceResponse.name
            case .hold(.placed): AcquireResponse.name
            case .hold(.released): PlaceResponse.name
            case .topic(.configured): ConfigureTopicResponse.name
            case .topic(.published): PublishResponse.name
            case .topic(.committed): CommitResponse.name
            case .topic(.deleted): DeleteTopicResponse.name
            case .unique(.claims), .unique(.submitted): ClaimsResponse.name
            case .unique(.allocated): AllocateResponse.name
            case .unique(.namespace): DefineNamespaceResponse.name
            case .partitions: PartitionsResponse.name
            case nil: "etcdserverpb.TxnResponse"
            }
        // The registry command had no result, so the response is that of the client's transaction.
        guard result.answer == nil, let transaction = result.transaction else {
            return (name, registry(result, header))
        }
        return (name, EtcdResponse.transaction(transaction, header))
    }
}

extension OutcomeResponse {
    fileprivate mutating func reject(_ rejection: RequestError) {
        status = UInt32(rejection.code.rawValue)
        message = rejection.message
    }
}
