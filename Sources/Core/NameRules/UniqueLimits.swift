/// Limits for requests to the registry of unique names. Members check them before they propose anything.
public enum UniqueLimits {
    /// Bytes of a namespace's name.
    public static let namespaceBytesMax = 64
    /// Bytes of a value, both as it was written and in its normalised form.
    public static let valueBytesMax = 512
    /// Bytes of an owner's name.
    public static let ownerBytesMax = 256
    /// Bytes of a claim's metadata.
    public static let metadataBytesMax = 1_024
    /// Steps of one change.
    public static let stepsMax = 32
    /// The highest limit for claims of one owner. When an owner reaches its limit, its claims are read.
    public static let claimsPerOwnerMax = 1_000
    /// The number of keys of claims from which on a lease cannot get another claim. A claim has up to five keys,
    /// and the entry that ends the lease deletes them all and begins their quarantines.
    public static let keysPerLeaseMax = 2_048
    /// The same limit below ``Feature/sweeps``, where all keys of the lease count.
    static let formerKeysPerLeaseMax = 16_384
    /// Bytes of the text that lists the allowed characters: enough for each of them.
    public static let allowedBytesMax = 256
    /// Bytes of all reserved values of a policy together.
    public static let reservedBytesMax = 16_384
    /// Bytes of all forms in which they are compared.
    public static let reservedFormsBytesMax = 4 * reservedBytesMax
    /// The look-alike forms of one value.
    static let lookalikesMax = 2
    /// The longest reservation or quarantine that has an end.
    public static let millisecondsMax: UInt64 = 10 * 365 * 86_400_000
    /// Random codes in one request. One of them is most probably free, unless nearly all codes are taken.
    public static let drawsMax = 16
    /// How long new claims in a namespace can be stopped while a member reads all claims for a new policy.
    static let standstillNanoseconds: UInt64 = 30_000_000_000
}
