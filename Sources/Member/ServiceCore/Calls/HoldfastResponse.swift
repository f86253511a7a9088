internal import Bytes
internal import Coordination
package import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf

/// Encodes results of the state machine as responses of package `holdfast.v1`.
package enum HoldfastResponse {
    static func registry(_ result: RegistryResult, _ header: ResponseHeader) -> [UInt8] {
        var bytes =
            switch result.result {
            case .key(let result): key(result, header)
            case .fence(let highest): fence(highest, header)
            case .hold(let response): hold(response, header)
            case .topic(let response): topic(response, header)
            case .unique(let response): unique(response, header)
            case .partitions(let member): partitions(member, header)
            case nil: headerAlone(header)
            }
        if let transaction = result.transaction {
            bytes.appendField(transactionField, EtcdResponse.transaction(transaction, header))
        }
        return bytes
    }

    package static func headerAlone(_ header: ResponseHeader) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendField(1, header)
        return bytes
    }

    private static func topic(_ result: TopicResult, _ header: ResponseHeader) -> [UInt8] {
        switch result {
        case .configured(let isNew):
            var response = ConfigureTopicResponse()
            (response.header, response.created) = (header, isNew)
            return response.encoded()
        case .updated(let isNew, let retention):
            var response = UpdateTopicResponse()
            (response.header, response.created, response.messages) = (header, isNew, retention.messages)
            (response.bytes, response.milliseconds) = (retention.bytes, retention.milliseconds)
            return response.encoded()
        case .published(let first):
            var response = PublishResponse()
            (response.header, response.offset) = (header, first)
            return response.encoded()
        case .committed(let offset):
            var response = CommitResponse()
            (response.header, response.offset) = (header, offset)
            return response.encoded()
        case .erased: return headerAlone(header)
        case .deleted:
            var response = DeleteTopicResponse()
            response.header = header
            return response.encoded()
        }
    }

    private static func partitions(_ member: Revision, _ header: ResponseHeader) -> [UInt8] {
        var response = PartitionsResponse()
        (response.header, response.member) = (header, member.number)
        return response.encoded()
    }

    /// The number of the field, in every request that changes a registry and in its response.
    static let transactionField = 15

    package static func fence(_ highest: Int64, _ header: ResponseHeader) -> [UInt8] {
        var response = FenceResponse()
        response.header = header
        response.highest = highest
        return response.encoded()
    }

    private static func hold(_ result: FencedLockResult, _ header: ResponseHeader) -> [UInt8] {
        switch result {
        case .placed(let token, let isHeld, let behind):
            var response = AcquireResponse()
            response.header = header
            response.token = token
            response.held = isHeld
            response.behind = UInt64(behind)
            return response.encoded()
        case .released, .releasedWithLease:
            var response = PlaceResponse()
            (response.header, response.leaseRevoked) = (header, result != .released)
            return response.encoded()
        }
    }

    static func operation(_ result: ClientRequestResult, _ header: ResponseHeader) -> [UInt8] {
        switch result {
        case .opened(let client):
            var response = OpenResponse()
            response.header = header
            response.client = client
            response.idleMilliseconds = ClientRequestLimits.idleNanoseconds / 1_000_000
            response.sequencesKept = UInt64(ClientRequestLimits.sequencesMax)
            return response.encoded()
        case .closed(let isKnown):
            var response = CloseResponse()
            response.header = header
            response.known = isKnown
            return response.encoded()
        case .settled(let requestOutcome): return outcome(requestOutcome, header).encoded()
        }
    }

    private static func outcome(_ requestOutcome: ClientRequestOutcome, _ header: ResponseHeader) -> OutcomeResponse {
        var response = OutcomeResponse()
        response.header = header
        switch requestOutcome {
        case .forgotten(let rejection): response.message = RequestError(rejection).message
        case .notApplied: response.state = .notApplied
        case .applied(let result, let revision, let isWhole):
            response.state = .applied
            response.revision = revision.number
            response.shortened = !isWhole
            var first = header
            first.revision = revision.number
            switch result {
            case .failure(let error): response.reject(RequestError(error))
            case .success(.rejected(let rejection)): response.reject(RequestError(rejection))
            case .success(let result): (response.responseType, response.result) = message(result, first)
            }
        }
        return response
    }

    /// The response that a write received, and the name of its message.
    private static func message(_ result: CommandResult, _ header: ResponseHeader) -> (String, [UInt8]) {
        switch result {
        case .put(let put): ("etcdserverpb.PutResponse", EtcdResponse.put(put, header).encoded())
        case .deleteRange(let delete):
            ("etcdserverpb.DeleteRangeResponse", EtcdResponse.deleteRange(delete, header).encoded())
        case .transaction(let result): ("etcdserverpb.TxnResponse", EtcdResponse.transaction(result, header))
        case .compact: ("etcdserverpb.CompactionResponse", CompactionResponse(header: header).encoded())
        case .grantLease(let lease, let timeToLive):
            ("etcdserverpb.LeaseGrantResponse", EtcdResponse.grantLease(lease, timeToLive, header).encoded())
        case .revokeLease: ("etcdserverpb.LeaseRevokeResponse", LeaseRevokeResponse(header: header).encoded())
        case .breakLease: (BreakResponse.name, headerAlone(header))
        case .registry(let result): registryMessage(result, header)
        // No other result is stored.
        default: ("", [])
        }
    }

    private static func registryMessage(_ result: RegistryResult, _ header: ResponseHeader) -> (String, [UInt8]) {
        let name =
            switch result.result {
            case .key(.sum): AddResponse.name
            case .key(.put): PutWithTTLResponse.name
            case .fence: FenceResponse.name
            case .hold(.placed): AcquireResponse.name
            case .hold(.released), .hold(.releasedWithLease): PlaceResponse.name
            case .topic(.configured): ConfigureTopicResponse.name
            case .topic(.updated): UpdateTopicResponse.name
            case .topic(.published): PublishResponse.name
            case .topic(.committed): CommitResponse.name
            case .topic(.erased): EraseMessageResponse.name
            case .topic(.deleted): DeleteTopicResponse.name
            case .unique(.claims), .unique(.submitted): ClaimsResponse.name
            case .unique(.allocated): AllocateResponse.name
            case .unique(.namespace): DefineNamespaceResponse.name
            case .partitions: PartitionsResponse.name
            case nil: "etcdserverpb.TxnResponse"
            }
        // The registry command had no result, so the response is that of the client's transaction.
        guard result.result == nil, let transaction = result.transaction else {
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
