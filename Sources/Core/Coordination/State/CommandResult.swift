public import MVCC

/// The result of a ``Command``, if the store returned no error. Large and rare cases are `indirect`, as in ``Command``.
public enum CommandResult: Equatable, Sendable {
    case put(PutResult)
    case deleteRange(DeleteResult)
    case transaction(TransactionResult)
    case compact
    case publish
    case raiseFeatureLevel
    case pledgeVote
    case grantLease(LeaseID, TimeToLive)
    case revokeLease
    /// The lease holds something, so it was broken and not revoked.
    case breakLease
    /// The TTL of each lease, in the order of the command; nil for leases that do not exist.
    case renewLeases([TimeToLive?])
    /// The leases that have ended.
    case expireLeases([LeaseID])
    case deferLeases
    case stamp
    indirect case checkpoint(Checkpoint)
    indirect case compareStates(CheckpointResult)
    /// The alarm that is active or was cleared; nil if there was none to clear.
    case alarm(Alarm?)
    indirect case auth(AuthResult)
    indirect case operation(ClientRequestResult)
    indirect case migration(MigrationStatus)
    case policy
    indirect case registry(RegistryResult)
    /// The state does not allow the command: nothing was changed.
    indirect case rejected(RegistryError)
    /// Users and roles do not allow the command: nothing was changed.
    indirect case denied(AuthError)

    /// The keys and values that the command has read.
    public var readSize: ReadSize {
        var size = ReadSize()
        switch self {
        case .put(let result): if let previous = result.previous { size.add(previous) }
        case .deleteRange(let result): size.add(result.found)
        case .transaction(let result): size.add(result)
        case .registry(let result): if let transaction = result.transaction { size.add(transaction) }
        default: break
        }
        return size
    }

    init(_ response: WriteResult) {
        switch response {
        case .put(let result): self = .put(result)
        case .deleteRange(let result): self = .deleteRange(result)
        case .transaction(let result): self = .transaction(result)
        case .compact: self = .compact
        }
    }
}
