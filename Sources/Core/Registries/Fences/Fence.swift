public import MVCC

/// A fencing token that must be valid when an entry is applied, so that a client which has lost the resource can no longer write.
public struct Fence: Hashable, Sendable {
    /// Resources that have fencing tokens.
    public enum Resource: Hashable, Sendable {
        /// A lock or an election of etcd's API, by its name. The token is the create revision of the holder's key.
        case queue([UInt8])
        /// A fenced lock. The token is that of an entry that holds it, of which there may be several.
        case hold(FencedLockQueue)
        /// A lease. The token is the generation of its grant.
        case lease(LeaseID)
        /// A unique name. The token is the revision at which its owner got it.
        case claim(ClaimName)
        /// A partition of a group. The token is its epoch.
        case partition([UInt8], Int)
        /// An item of a work queue, by the key that marks it as taken. The token is the revision of that key's last change. From feature level 5.
        case item(mark: [UInt8])
    }

    /// The most fences that one write can carry.
    package static let countMax = 16

    public var resource: Resource
    public var token: Int64

    public init(_ resource: Resource, token: Int64) {
        self.resource = resource
        self.token = token
    }
}
