internal import Bytes
internal import MVCC
internal import Registries

/// The outcome of submitted claims, as a message in the topic for outcomes: an encoded `holdfast.v1.ClaimsOutcome`.
/// The user, the time and the revision are in the message itself.
struct ClaimsOutcome {
    var operation: ClientRequestID?
    /// The resulting claims; empty if the changes were rejected.
    var claims: [Claim] = []
    var rejections: [RegistryError] = []

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        if let operation { bytes.append(field: 1, Array(operation.description.utf8)) }
        for claim in claims { bytes.append(element: claim.message, of: 2) }
        for rejection in rejections { bytes.append(element: rejection.message, of: 3) }
        return bytes
    }
}

extension Claim {
    /// An encoded `holdfast.v1.Claim` of a value that is taken.
    fileprivate var message: [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(field: 1, 1)
        bytes.append(field: 2, name.namespace)
        bytes.append(field: 3, name.value)
        bytes.append(field: 4, record.original)
        bytes.append(field: 5, record.owner)
        bytes.append(field: 6, UInt64(record.token.number))
        bytes.append(field: 7, UInt64(bitPattern: record.lease.rawValue))
        bytes.append(field: 8, record.expires / 1_000_000)
        bytes.append(field: 9, record.metadata)
        return bytes
    }
}

extension RegistryError {
    /// An encoded `holdfast.v1.ClaimRejection`.
    fileprivate var message: [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(field: 1, Array(code.name.utf8))
        bytes.append(field: 2, Array(reason.utf8))
        bytes.append(field: 3, UInt64(part))
        bytes.append(field: 4, UInt64(bitPattern: current))
        return bytes
    }
}
