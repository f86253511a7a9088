/// Conditions for a client's write: it was not executed before, and its fencing tokens are still valid.
public struct Conditions: Hashable, Sendable {
    /// The maximum number of fences.
    public static let fencesMax = Fence.countMax

    /// The request ID, under which the write is executed at most once.
    public var operation: ClientRequestID?
    /// The client has received the results up to this sequence number, and will not request them again. 0 for none.
    public var acknowledged: UInt64
    /// A ``StableHash`` of the client's request, to detect a different request with the same ID.
    public var digest: UInt64
    /// All of these must be valid.
    public var fences: [Fence]

    public init(operation: ClientRequestID? = nil, acknowledged: UInt64 = 0, digest: UInt64 = 0, fences: [Fence] = []) {
        self.operation = operation
        self.acknowledged = acknowledged
        self.digest = digest
        self.fences = fences
    }

    public var isEmpty: Bool { operation == nil && fences.isEmpty }
}
