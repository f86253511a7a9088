package import Coordination
internal import EtcdAPI
package import HoldfastAPI
internal import MVCC
internal import Protobuf

extension ClaimMessage {
    package init(_ claim: Claim) {
        self.init()
        state = .taken
        namespace = String(decoding: claim.name.namespace, as: UTF8.self)
        value = String(decoding: claim.name.value, as: UTF8.self)
        token = claim.record.token.number
        var name: [UInt8] = []
        name.reserveCapacity(claim.name.namespace.count + 1 + claim.name.value.count)
        name += claim.name.namespace
        name.append(UInt8(ascii: "/"))
        name += claim.name.value
        fence = ConditionsText.text("claim", name, token: token)
        endsMilliseconds = claim.record.expires / 1_000_000
        original = String(decoding: claim.record.original, as: UTF8.self)
        owner = String(decoding: claim.record.owner, as: UTF8.self)
        lease = claim.record.lease.rawValue
        metadata = claim.record.metadata
    }
}

extension HoldfastResponse {
    static func unique(_ result: UniqueResult, _ header: ResponseHeader) -> [UInt8] {
        switch result {
        case .claims(let claims):
            var response = ClaimsResponse()
            response.header = header
            response.claims = claims.map { ClaimMessage($0) }
            return response.encoded()
        case .submitted(let offset):
            var response = ClaimsResponse()
            (response.header, response.outcomeOffset) = (header, offset)
            return response.encoded()
        case .allocated(let first):
            var response = AllocateResponse()
            (response.header, response.first) = (header, first)
            return response.encoded()
        case .namespace(let version):
            var response = DefineNamespaceResponse()
            response.header = header
            response.version = version
            return response.encoded()
        }
    }
}
