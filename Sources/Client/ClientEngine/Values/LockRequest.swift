/// A client that holds a lock or waits for it.
public struct LockRequest: Hashable, Sendable, CustomStringConvertible {
    /// The client's description of itself. The library sends the host name and the process ID unless it is given a
    /// label.
    public var label: String
    public var lease: LeaseID
    /// The number of its fencing token.
    public var token: Int64

    package init(label: String, lease: LeaseID, token: Int64) {
        self.label = label
        self.lease = lease
        self.token = token
    }

    public var description: String { label.isEmpty ? "lease \(lease)" : "\(label) (lease \(lease))" }
}
