/// How `chaos` runs a workload alone: as fast as its flags say, and with the checks that a simulation leaves to its model of the cluster.
package struct Stress: Sendable {
    /// A bug of the clients, which the checks must find.
    package enum Bug: Sendable {
        case sendsNoTokens
        case skipsRenewals
        case retriesWithoutID
    }

    /// The mean time between two steps of a client.
    package let period: Duration
    package let bug: Bug?
    /// False for etcd, which ignores fencing tokens.
    package let checksTokens: Bool
    /// Makes a value as long as the run requires, by a dot and further bytes.
    package let pad: @Sendable (String) -> [UInt8]

    package init(period: Duration, bug: Bug?, checksTokens: Bool, pad: @escaping @Sendable (String) -> [UInt8]) {
        (self.period, self.bug, self.checksTokens, self.pad) = (period, bug, checksTokens, pad)
    }
}
