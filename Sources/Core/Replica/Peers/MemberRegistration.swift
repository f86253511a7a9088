internal import Bytes
public import Coordination
public import Raft

/// A member's identity and attributes, which the leader records.
public struct MemberRegistration: Hashable, Sendable {
    public var attributes: MemberAttributes
    /// The member has promised nothing on this disk, and waits for confirmation that its ID was not used with another disk.
    public var isFresh: Bool
    /// The hash of the state that a new member was restored with; nil if it starts without one. Sent only for new members.
    public var restoredState: UInt64?

    public init(_ attributes: MemberAttributes, isFresh: Bool, restoredState: UInt64? = nil) {
        self.attributes = attributes
        self.isFresh = isFresh
        self.restoredState = isFresh ? restoredState : nil
    }
}

/// The response to the registration of a new member.
public struct RegistrationReply: Hashable, Sendable {
    public enum Decision: Hashable, Sendable {
        /// The responding member has not taken part in a cluster yet.
        case blank
        /// A committed entry records the disk as the member's first. The responding member's term is at least the entry's term.
        case recorded(Term)
        case unknown
    }

    /// The disk that was registered.
    public var storeID: UInt64
    public var decision: Decision

    public init(storeID: UInt64, decision: Decision) {
        self.storeID = storeID
        self.decision = decision
    }

    /// Contains no decision. It only shows that the sender is connected. The recipient responds with a ``KnownStateReport``.
    static let nothing = RegistrationReply(storeID: 0, decision: .unknown)
}

extension MemberRegistration {
    /// The attributes are encoded as the command that records them.
    func encode(into bytes: inout [UInt8]) {
        bytes.append((restoredState != nil ? Standing.restored : isFresh ? .fresh : .known).rawValue)
        if let restoredState { bytes.appendBigEndian(restoredState) }
        bytes.appendLengthPrefixed(Command.publish(attributes).encode())
    }

    init?(decoding cursor: inout ByteCursor) {
        guard let standing = cursor.readBigEndian(UInt8.self).flatMap(Standing.init(rawValue:)) else { return nil }
        var restoredState: UInt64?
        if standing == .restored {
            guard let hash = cursor.readBigEndian(UInt64.self) else { return nil }
            restoredState = hash
        }
        guard let bytes = cursor.readLengthPrefixed(), case .publish(let attributes) = Command(decoding: bytes) else {
            return nil
        }
        self.init(attributes, isFresh: standing != .known, restoredState: restoredState)
    }

    private enum Standing: UInt8 {
        case known = 0
        case fresh = 1
        case restored = 2
    }
}

extension RegistrationReply {
    private enum Kind: UInt8 {
        case blank = 1
        case recorded = 2
        case unknown = 3
    }

    func encode(into bytes: inout [UInt8]) {
        bytes.appendBigEndian(storeID)
        switch decision {
        case .blank: bytes.append(Kind.blank.rawValue)
        case .recorded(let term):
            bytes.append(Kind.recorded.rawValue)
            bytes.appendBigEndian(term.number)
        case .unknown: bytes.append(Kind.unknown.rawValue)
        }
    }

    init?(decoding cursor: inout ByteCursor) {
        guard let storeID = cursor.readBigEndian(UInt64.self),
            let kind = cursor.readBigEndian(UInt8.self).flatMap(Kind.init(rawValue:))
        else { return nil }
        switch kind {
        case .blank: self.init(storeID: storeID, decision: .blank)
        case .unknown: self.init(storeID: storeID, decision: .unknown)
        case .recorded:
            // Reject implausibly high numbers, as in all messages.
            guard let term = cursor.readBigEndian(UInt64.self), term > 0, term < 1 << 62 else { return nil }
            self.init(storeID: storeID, decision: .recorded(Term(term)))
        }
    }
}
