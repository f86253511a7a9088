public struct PutResult: Hashable, Sendable {
    /// The replaced version, if it was requested and existed.
    public var previous: KeyValue?

    public init(previous: KeyValue? = nil) { self.previous = previous }
}
