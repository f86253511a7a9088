internal import Bytes
package import Coordination
package import EtcdAPI
internal import MVCC
internal import Protobuf

extension Outcome {
    /// The result of an entry that was successful. Throws the error of one that was not.
    package func success() throws(RequestError) -> CommandResult {
        switch result {
        case .failure(let error): throw RequestError(error)
        case .success(.rejected(let rejection)): throw RequestError(rejection)
        case .success(.denied(let rejection)): throw RequestError(rejection)
        case .success(let response): return response
        }
    }
}

/// Encodes the results of writes as responses.
enum WriteResponse {
    /// Fills an empty array. Returns false for errors, for results that have a response of their own, and for those of commands that no client sends.
    static func encode(_ response: CommandResult, _ header: ResponseHeader, to bytes: inout [UInt8]) -> Bool {
        switch response {
        case .put(let result): EtcdResponse.put(result, header).encode(to: &bytes)
        case .deleteRange(let result): EtcdResponse.deleteRange(result, header).encode(to: &bytes)
        case .transaction(let result): EtcdResponse.encode(result, header, to: &bytes)
        default:
            guard let encoded = encodeOther(response, header) else { return false }
            bytes = encoded
        }
        return true
    }

    private static func encodeOther(_ response: CommandResult, _ header: ResponseHeader) -> [UInt8]? {
        switch response {
        case .compact: CompactionResponse(header: header).encoded()
        case .grantLease(let lease, let timeToLive): EtcdResponse.grantLease(lease, timeToLive, header).encoded()
        case .revokeLease: LeaseRevokeResponse(header: header).encoded()
        case .alarm(let alarm):
            AlarmResponse(header: header, alarms: alarm.map { [AlarmMember($0)] } ?? []).encoded()
        // The responses to all changes of users and roles have the same encoding.
        case .auth(.done): AuthEnableResponse(header: header).encoded()
        case .policy: HoldfastResponse.headerAlone(header)
        case .operation(let result): HoldfastResponse.operation(result, header)
        case .registry(let result): HoldfastResponse.registry(result, header)
        case .put, .deleteRange, .transaction, .auth(.authenticated), .auth(.checkAgain), .migration, .rejected,
            .denied, .breakLease, .publish, .raiseFeatureLevel,
            .renewLeases, .expireLeases, .deferLeases, .stamp, .checkpoint, .compareStates, .pledgeVote:
            nil
        }
    }
}

extension AlarmMember {
    package init(_ alarm: Alarm) {
        self.init(memberID: alarm.member, alarm: alarm.kind == .noSpace ? .noSpace : .corrupt)
    }
}
