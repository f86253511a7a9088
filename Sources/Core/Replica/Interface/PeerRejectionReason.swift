/// Why a member rejects another one. A rejected member's messages are ignored.
public enum PeerRejectionReason: UInt8, Hashable, Sendable {
    /// The member was removed, and the removal is committed.
    case removed = 1
    /// The member runs on another disk than the one that is recorded for it.
    case otherStore = 2
    /// A later incarnation of the member is known: it was started from an older copy of its directory.
    case staleIncarnation = 3
    /// Another process runs at the member's address. This one was started from a copy of its directory.
    case memberInUse = 4
}

/// Notifies a sender that its messages were ignored, and why.
public struct PeerRejection: Hashable, Sendable {
    public var sender: Sender
    public var because: PeerRejectionReason

    public init(_ sender: Sender, because rejectionReason: PeerRejectionReason) {
        self.sender = sender
        because = rejectionReason
    }
}
