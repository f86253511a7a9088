/// How many results of requests the state stores.
public enum ClientRequestLimits {
    /// Results that are stored for one client. Beyond this the lowest sequence numbers are removed, and rejected from then on.
    public static let sequencesMax = 1_024
    /// Clients that are known at the same time. A further one replaces the longest idle one of the user who has most; without ``OldFeature/reclaim`` it is rejected.
    public static let clientsMax = 100_000
    /// Cluster time after which a client that sends nothing is removed: one day.
    public static let idleNanoseconds: UInt64 = 86_400_000_000_000
    /// Named requests that are stored at the same time. More are rejected until others have expired.
    public static let namesMax = 1_000_000
    /// Bytes of a named request's text.
    public static let nameBytesMax = 128
    /// How far in the future a named request can expire, in cluster time: one day.
    public static let lifetimeNanoseconds: UInt64 = 86_400_000_000_000
    /// How long the result of a named request without an expiry is stored: the 12 hours that clients rely on, and one for their retries and clocks.
    public static let keptNanoseconds: UInt64 = 13 * 3_600_000_000_000
    /// Bytes of a stored result. If a result is longer, the keys and values that were read are omitted.
    public static let responseBytesMax = 4_096
    /// Bytes of all stored results, with ``recordBytes`` for each. Beyond this, new requests with an ID are rejected.
    public static let bytesMax = 512 << 20
    /// Bytes that a record counts in addition to its result.
    package static let recordBytes = 96
    /// Expired records that one entry removes at most.
    package static let forgottenMax = 16
    /// Clients or expired records that one ``Reclaim`` of a member removes at most.
    package static let evictedMax = 4_096
}
