/// What a method needs of the member that serves it.
public struct MemberRequirements: OptionSet, Hashable, Sendable {
    public let rawValue: UInt16

    @inlinable @inline(__always)
    public init(rawValue: UInt16) { self.rawValue = rawValue }

    /// The member is not joining: it is an initial member, or it has received the state of its cluster. Calls wait for this.
    @inlinable public static var joined: Self { Self(rawValue: 1) }
    /// The member may respond from its own state: the cluster has confirmed it once, and the member has replayed its log. Calls wait for this.
    @inlinable public static var localData: Self { Self(rawValue: 2) }
    /// The member has applied the restrictions of access that were in its log at its start.
    @inlinable public static var permissions: Self { Self(rawValue: 4) }
    /// The member is not a learner.
    @inlinable public static var voter: Self { Self(rawValue: 8) }
    /// The cluster is not the target of an unfinished migration, and not a mirror.
    @inlinable public static var noMigration: Self { Self(rawValue: 16) }
    /// No CORRUPT alarm names this member, or all members.
    @inlinable public static var noCorruptAlarm: Self { Self(rawValue: 32) }
    /// Like ``noCorruptAlarm``, but an operator's alarm for all members does not count: it only stops the writes before
    /// a move.
    @inlinable public static var intactData: Self { Self(rawValue: 64) }
    /// A linearizable read precedes each call. For changes whose permission is not checked when they are applied.
    @inlinable public static var readFirst: Self { Self(rawValue: 128 | 512) }
    /// The cluster has at least feature level 7. Calls wait for this, unless members of older releases hold the level back.
    @inlinable public static var floor: Self { Self(rawValue: 256) }
    /// The member stores what the cluster commits: its disk is not full, and does not hang. Open streams end when it loses this.
    ///
    /// Every linearizable read needs it too, so a method that can also respond from the member's own state leaves it out.
    @inlinable public static var current: Self { Self(rawValue: 512) }

    /// For the methods with which operators inspect and repair a cluster.
    public static let administration: Self = [.joined, .permissions, .voter]
    /// For changes that go through the log.
    public static let write: Self = administration.union([.noMigration, .noCorruptAlarm, .floor, .current])
    /// For responses from the member's state.
    public static let read: Self = write.union(.localData)
}
