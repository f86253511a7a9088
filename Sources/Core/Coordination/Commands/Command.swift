public import MVCC

/// One change of the replicated state, as a log entry contains it.
///
/// Large and rare cases are `indirect`: each copy of a put has the size of the largest case.
public enum Command: Equatable, Sendable {
    case put(PutOperation)
    case deleteRange(DeleteRangeOperation)
    case transaction(Transaction)
    case compact(Compaction)
    /// Grants a lease, which expires unless it is renewed. Its ID must not be in use.
    case grantLease(LeaseID, TimeToLive)
    /// Ends a lease and deletes its keys.
    case revokeLease(LeaseID)
    /// Makes the tokens of a lease stale, and rejects its renewals. Its keys stay until it is revoked or expires, so
    /// the next holder does not start while the former one is still stopping. A lease without a lock, partition or
    /// other hold is revoked at once.
    case breakLease(LeaseID)
    /// Renews each of the leases for its full TTL, counted from the entry's time stamp.
    /// This combines the keepalives of many clients, at most ``LeaseLimits/renewalsMax``.
    case renewLeases([LeaseID])
    /// Ends leases that the leader found to be due, at most ``LeaseLimits/expiriesMax``.
    case expireLeases(LeaseExpiry)
    /// Extends leases that are due when a new leader begins, at most ``LeaseLimits/expiriesMax``.
    case deferLeases(LeaseGracePeriod)
    /// Contains only the time stamp of its entry, so that cluster time advances without writes.
    case stamp
    /// Maps cluster time to the time of day. The first one of a history also sets the history's ID and first revision.
    case timeOfDay(TimeOfDay)
    case alarm(AlarmChange)
    /// Automatic compaction by a member. No client can send this command.
    case compactByItself(Compaction)
    indirect case checkpoint(Checkpoint)
    indirect case compareStates(CheckpointResult)
    /// A member publishes its attributes: its first entry after each start.
    indirect case publish(MemberAttributes)
    /// A member pledges how long it keeps its vote after a message from a leader.
    case pledgeVote(VotePledge)
    /// Allows kinds of entries that need this feature level. The level is never lowered.
    case raiseFeatureLevel(UInt32)

    /// Manages the request IDs of clients.
    indirect case operation(ClientRequestCommand)
    /// A request to a registry, with an optional transaction of the client. Both are executed, or neither.
    indirect case registry(RegistryCommand, Transaction?)
    /// A client's command that is executed only under conditions.
    indirect case conditional(Conditions, Command)

    /// A part of a migration from etcd.
    indirect case migration(MigrationCommand)

    /// A change of an audited range or of a quota.
    indirect case policy(PolicyCommand)
    /// A client's command with its origin, for the audit log. It comes before the user and the conditions.
    indirect case attributed(WriteOrigin, Command)

    /// A change of users, roles or auth tokens.
    indirect case auth(AuthCommand)
    /// A client's command with its user. Members add the user only while authentication is enabled, so that there is no cost without it.
    indirect case authorised(Principal, Command)

    /// Whether a registry decides about the command, whatever its principal and conditions.
    public var isOfRegistry: Bool {
        switch self {
        case .registry: true
        case .conditional(_, let command), .authorised(_, let command), .attributed(_, let command):
            command.isOfRegistry
        default: false
        }
    }

    /// The highest feature level that this release supports.
    public static let featureLevel = Feature.allCases.map(\.level).reduce(CommandFormat.newestKindLevel, max)

    /// The feature level of every cluster before its first entry. It never changes, because logs are read again from their first entry.
    public static let firstFeatureLevel: UInt32 = 1
}
