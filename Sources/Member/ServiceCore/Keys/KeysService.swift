internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf

/// holdfast.v1.Keys: writes of one key that etcd's API needs several requests for.
package final class KeysService: Service {
    private unowned let member: ServiceHost

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] { [Route(.keysAdd, add), Route(.keysPutWithTTL, put)] }

    private func add(_ request: AddRequest, _ call: Call) throws(RequestError) {
        try check(PutOperation(key: request.key, value: []))
        guard let minimum = request.minimum.isEmpty ? .min : Int64(request.minimum),
            let maximum = request.maximum.isEmpty ? .max : Int64(request.maximum), minimum <= maximum
        else {
            throw RequestError(
                .invalidArgument,
                "holdfast: minimum and maximum must be empty or decimal numbers of 64 bits, and minimum not above maximum"
            )
        }
        let command = KeyCommand(request.key, .add(request.amount, within: minimum...maximum))
        try member.write(.registry(.key(command), nil), call)
    }

    private func put(_ request: PutWithTTLRequest, _ call: Call) throws(RequestError) {
        try check(PutOperation(key: request.key, value: request.value))
        guard request.ttlMilliseconds > 0 else {
            throw RequestError(.invalidArgument, "holdfast: ttl_milliseconds must be above 0")
        }
        let lease = member.services.lease.unusedID()
        let timeToLive = try member.services.lease.admit(lease, milliseconds: request.ttlMilliseconds, call)
        let command = KeyCommand(request.key, .put(request.value, lease, timeToLive))
        try member.write(.registry(.key(command), nil), requested: request, call)
    }

    private func check(_ put: PutOperation) throws(RequestError) {
        let limits = member.storeLimits
        try member.checked { () throws(StoreError) in try put.validate(limits, by: .client) }
    }
}

extension HoldfastResponse {
    static func key(_ result: KeyResult, _ header: ResponseHeader) -> [UInt8] {
        switch result {
        case .sum(let number, let isAdded):
            var response = AddResponse()
            (response.header, response.added, response.value) = (header, isAdded, number)
            return response.encoded()
        case .put(let lease, let timeToLive):
            var response = PutWithTTLResponse()
            (response.header, response.lease) = (header, lease.rawValue)
            response.ttlMilliseconds = timeToLive.milliseconds
            return response.encoded()
        }
    }
}
