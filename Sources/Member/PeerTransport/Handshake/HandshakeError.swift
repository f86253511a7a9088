/// Why a member rejects a connection from another one. Sent as its number. The numbers never change.
public enum HandshakeError: UInt8, Error, Hashable, Sendable, CustomStringConvertible {
    case noCommonVersion = 1
    case wrongCluster = 2
    /// The address belongs to another member than the intended one.
    case wrongAddressee = 3
    /// The sender was removed from the cluster permanently.
    case removed = 4
    /// The sender's data directory is not the one that is recorded for its member ID.
    case wrongStore = 5
    /// A later incarnation of the sender has been seen.
    case staleIncarnation = 6
    case malformedHello = 7
    /// Too many connections are in the handshake.
    case busy = 8
    /// The contacted member has not joined a running cluster: it is starting, or is itself waiting for other members.
    case notReady = 9
    /// Another process runs at the sender's address, so the sender was started from a copy of its directory.
    case memberInUse = 10
    /// A reason that this version does not know.
    case unknown = 255

    public var description: String {
        switch self {
        case .noCommonVersion:
            "no common protocol version: a release runs only beside the one before it. Stop all members and start them with the newer release, or first upgrade all to the releases in between"
        case .wrongCluster: "a different cluster"
        case .wrongAddressee: "this address belongs to another member"
        case .removed: "the member was removed from the cluster"
        case .wrongStore:
            "the data directory is not the one recorded for the member: it was replaced, or one of the two is left over from an earlier cluster"
        case .staleIncarnation: "the data directory is an old copy: remove the member and add it again"
        case .malformedHello: "the handshake is malformed"
        case .busy: "too many connections wait for their handshake"
        case .notReady: "the member has not joined a cluster yet"
        case .memberInUse: "another process runs as this member: a copy of its data directory was started"
        case .unknown: "a reason that this release does not know"
        }
    }

    init(parsing bytes: UnsafeRawBufferPointer) {
        self = bytes.first.flatMap(HandshakeError.init(rawValue:)) ?? .unknown
    }
}
