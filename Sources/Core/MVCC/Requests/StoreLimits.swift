/// The limits of a request. They are checked before the request enters the log, and again when it is applied.
public struct StoreLimits: Hashable, Sendable {
    /// Maximum number of comparisons in a transaction, and of operations in each branch. A nested transaction gets what the largest of the three
    /// leaves. Above it: `tooManyOperations`.
    public var transactionOperationsMax: Int
    /// Maximum nesting depth of transactions; the outermost has depth 1. Above it: `tooManyOperations`.
    public var transactionDepthMax: Int
    /// Maximum bytes of a key and its value together. Above it: `requestTooLarge`.
    public var keyAndValueBytesMax: Int

    public init(
        transactionOperationsMax: Int = 128,
        transactionDepthMax: Int = 129,
        keyAndValueBytesMax: Int = 64 << 20
    ) {
        self.transactionOperationsMax = transactionOperationsMax
        self.transactionDepthMax = transactionDepthMax
        self.keyAndValueBytesMax = keyAndValueBytesMax
    }

    /// The default limits that a member checks before it proposes a request.
    public static let standard = StoreLimits()
    /// The limits that every member checks when it applies a request: only those that no configuration can change.
    public static let replicated = StoreLimits(transactionOperationsMax: .max)
}
