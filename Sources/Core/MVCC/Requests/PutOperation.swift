/// Sets the value and the lease of one key.
public struct PutOperation: Hashable, Sendable {
    /// The store copies a value up to this length. It keeps the array of a longer one.
    public static var copiedValueBytesMax: Int { VersionLayout.inlineValueBytesMax }

    public var key: [UInt8]
    public var value: [UInt8]
    /// The lease to attach the key to. `none` detaches the key, unless `ignoresLease` is set.
    public var lease: LeaseID
    /// Whether the result contains the replaced version.
    public var returnsPrevious: Bool
    /// Keeps the existing value; the key must exist.
    public var ignoresValue: Bool
    /// Keeps the existing lease; the key must exist.
    public var ignoresLease: Bool

    public init(
        key: [UInt8],
        value: [UInt8],
        lease: LeaseID = .none,
        returnsPrevious: Bool = false,
        ignoresValue: Bool = false,
        ignoresLease: Bool = false
    ) {
        self.key = key
        self.value = value
        self.lease = lease
        self.returnsPrevious = returnsPrevious
        self.ignoresValue = ignoresValue
        self.ignoresLease = ignoresLease
    }
}
