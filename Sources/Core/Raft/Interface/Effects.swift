/// The work that a node requests from its caller after one step. The parts may be carried out in any order,
/// except where their comments say otherwise.
public struct Effects: Hashable, Sendable {
    /// Messages that may be sent at once: pre-vote traffic, and messages that depend only on a durable term.
    public var send: [Envelope] = []
    /// State to make durable. The caller reports completion with ``Input/persisted(_:)``.
    public var persist: PersistRequest?
    /// Messages that depend on `persist` *and on every earlier persist*. If none is outstanding, they may be sent at once.
    public var sendAfterPersist: [Envelope] = []
    /// A received snapshot that replaces the state of the state machine, before anything in `apply`. The whole stored log is discarded; the next
    /// append follows the snapshot's index.
    public var restore: SnapshotMetadata?
    /// Entries that are committed and durable on this member, in log order. Each entry is returned once.
    public var apply: [Entry] = []
    /// Proposals that were appended, and their positions. They may still fail to commit.
    public var accepted: [AcceptedProposal] = []
    /// Proposals that were not appended.
    public var dropped: [ProposalID] = []
    /// Membership changes that were rejected, and why. Nothing was appended for them.
    public var rejectedChanges: [RejectedChange] = []
    /// Reads that are linearizable as soon as the state machine has applied the index.
    public var readsReady: [ReadyRead] = []
    /// Reads that failed. The caller may retry them, also with the same ID.
    public var readsDropped: [ReadID] = []
    /// A follower needs a snapshot. The caller responds with ``Input/snapshotAvailable(_:bytes:)``; the snapshot's index must not be below the index
    /// through which the log was compacted. Set again in every step until then.
    public var snapshotWanted = false
    /// Chunks of this member's snapshot that the caller must read.
    public var readSnapshotChunks: [SnapshotChunkRequest] = []
    /// A chunk of the leader's snapshot to store. Offset 0 starts a new snapshot. The next chunk follows only after the caller has reported the
    /// previous one with ``Input/snapshotChunkStored(_:next:)``, ``Input/snapshotReceived(_:)`` or ``Input/snapshotRejected(_:)``.
    public var storeSnapshotChunks: [SnapshotChunk] = []
    /// The leader's disk has not completed a write for an election timeout, so the leader transfers leadership. Set once per stall.
    public var diskIsStuck = false
    /// The new role, leader and term, if one of them changed.
    public var leadership: LeadershipChange?

    public init() {}

    /// Sends a message from a leader. A leader's term is durable, so the message does not wait for the disk.
    mutating func lead(_ body: Message.Body, in term: Term, to member: MemberID) {
        send.append(Envelope(to: member, message: Message(term: term, body: body)))
    }
}

/// A message and its recipient.
public struct Envelope: Hashable, Sendable {
    public var to: MemberID
    public var message: Message

    public init(to: MemberID, message: Message) {
        self.to = to
        self.message = message
    }
}

/// State to make durable, and the ID that reports its completion.
public struct PersistRequest: Hashable, Sendable {
    public var id: PersistID
    public var persist: Persist

    public init(id: PersistID, persist: Persist) {
        self.id = id
        self.persist = persist
    }
}

/// The position of a proposal in the log. It is valid if the entry at `index` still has `term` when it is applied.
public struct AcceptedProposal: Hashable, Sendable {
    public var id: ProposalID
    public var index: LogIndex
    public var term: Term

    public init(id: ProposalID, index: LogIndex, term: Term) {
        self.id = id
        self.index = index
        self.term = term
    }
}

/// A membership change that was rejected.
public struct RejectedChange: Hashable, Sendable {
    public var id: ProposalID
    public var rejection: ConfigurationError

    public init(id: ProposalID, rejection: ConfigurationError) {
        self.id = id
        self.rejection = rejection
    }
}

/// A read that can be served from any state at or after `index`.
public struct ReadyRead: Hashable, Sendable {
    public var id: ReadID
    public var index: LogIndex

    public init(id: ReadID, index: LogIndex) {
        self.id = id
        self.index = index
    }
}

/// The role, leader and term that this node knows after a step that changed one of them.
public struct LeadershipChange: Hashable, Sendable {
    public var term: Term
    public var role: Role
    public var leader: MemberID?

    public init(term: Term, role: Role, leader: MemberID?) {
        self.term = term
        self.role = role
        self.leader = leader
    }
}
