internal import Bytes
public import MVCC

/// A client's request to a registry. Registries are the parts of the ``SystemKeyspace``, which change only by their own rules.
public enum RegistryCommand: Equatable, Sendable {
    /// Changes a user's key, but is decided like a registry's command.
    case key(KeyCommand)
    case fence(FenceAdvance)
    case hold(FencedLockCommand)
    case topic(TopicCommand)
    case unique(UniqueCommand)
    case partitions(PartitionCommand)
    case deadline(DeadlineCommand)
}

/// The result of a registry's command that succeeded.
public enum RegistryOutput: Hashable, Sendable {
    case key(KeyResult)
    /// The highest token that was used for the resource.
    case fence(Int64)
    case hold(FencedLockResult)
    case topic(TopicResult)
    case unique(UniqueResult)
    /// The number of the worker that has joined; zero for all other commands.
    case partitions(Revision)
}

/// The result of a ``Command/registry(_:_:)``.
public struct RegistryResult: Equatable, Sendable {
    /// Nil if the conditions of the client's transaction were false. The registry then did nothing.
    public var result: RegistryOutput?
    /// The result of the client's transaction, if there was one.
    public var transaction: TransactionResult?

    public init(_ result: RegistryOutput?, transaction: TransactionResult? = nil) {
        self.result = result
        self.transaction = transaction
    }
}
