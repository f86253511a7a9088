internal import Bytes
internal import GRPC
internal import HPACK
internal import Services

/// The metadata of a call that the member reads.
extension HeaderList {
    /// With this metadata etcd's clients request an error while there is no leader.
    private static let hasLeaderField = Array("hasleader".utf8)
    private static let tokenField = Array("token".utf8)
    private static let authorizationField = Array("authorization".utf8)
    /// All metadata of Holdfast's own begins with this.
    private static let ownPrefix = Array("holdfast-".utf8)
    private static let bearer = Array("Bearer ".utf8)

    /// Whether any field is one of those above. Connection threads pass on the fields only then.
    var hasMetadataForMember: Bool {
        if firstIndex(of: Self.hasLeaderField) != nil || tokenIndex != nil { return true }
        return (0..<count).contains { withName(at: $0) { $0.starts(with: Self.ownPrefix) } }
    }

    /// Compares the field in place, because this runs for every call.
    var requiresLeader: Bool { firstIndex(of: Self.hasLeaderField).map { value(at: $0, equals: "true") } ?? false }

    /// The auth token, from gRPC metadata or from a gateway's header field.
    var token: [UInt8]? {
        guard let index = tokenIndex else { return nil }
        let value = value(at: index)
        return value.starts(with: Self.bearer) ? Array(value.dropFirst(Self.bearer.count)) : value
    }

    private var tokenIndex: Int? { firstIndex(of: Self.tokenField) ?? firstIndex(of: Self.authorizationField) }

    /// The value of a numeric field.
    func number(of field: [UInt8]) -> UInt64? {
        firstIndex(of: field).flatMap { UInt64(String(decoding: value(at: $0), as: UTF8.self)) }
    }

    /// The conditions of a write.
    var conditions: (operation: [UInt8]?, fences: [[UInt8]]) {
        let operation = firstIndex(of: ConditionsText.operationField).map(value(at:))
        guard firstIndex(of: ConditionsText.fenceField) != nil else { return (operation, []) }
        return (operation, (0..<count).filter { name(at: $0) == ConditionsText.fenceField }.map(value(at:)))
    }
}

extension Metadata {
    /// The trailer that says whether a failed request may have been applied.
    init(outcome: RequestError.Outcome) {
        self.init()
        append("holdfast-outcome", outcome.rawValue)
    }
}
