package import Holdfast

/// Flags that the writes of several features share.
package enum WriteFlags {
    package static let lease = Flag(
        "lease", .leaseOrNone,
        "ID of a lease, as `holdfast lease grant` prints it; the key is deleted when the lease expires")
    package static let requestID = Flag(
        "request-id", .requestID,
        "request ID of this write: for 12 hours, a retry with it changes nothing and prints the first result")
}

extension FlagValueType where Value == RequestID {
    package static let requestID = Self(placeholder: "ID", allowed: RequestID.nameRule) { text in
        RequestID(text).hasValidName ? RequestID(text) : nil
    }
}
