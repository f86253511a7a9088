public import LinuxSystem

/// Why no address of a destination accepted a connection.
public struct DestinationError: Error, Hashable, Sendable, CustomStringConvertible {
    public enum Reason: Hashable, Sendable, CustomStringConvertible {
        /// The host rejected the connection: no process listens on the port.
        case refused
        /// No response within the timeout.
        case timedOut
        case unreachable(SystemError)

        public var description: String {
            switch self {
            case .refused: "connection refused"
            case .timedOut: "no response"
            case .unreachable(let error): "\(error)"
            }
        }
    }

    public struct Attempt: Hashable, Sendable {
        public var address: SocketAddress
        public var reason: Reason
    }

    /// The error of the name lookup; nil if it succeeded, or if the destination has no name.
    public internal(set) var lookup: ResolveError?
    /// The addresses that were tried, with their errors.
    public internal(set) var attempts: [Attempt] = []
    /// Whether the addresses came from a lookup. If so, the message includes them, because the user did not enter them.
    var hasName = false

    /// Whether the host was reached and no process listens on any of its reachable addresses.
    public var isRefused: Bool { attempts.contains { $0.reason == .refused } && !hasTimeout }

    public var hasTimeout: Bool { attempts.contains { $0.reason == .timedOut } }

    /// The text does not depend on the order in which the name server lists the addresses.
    public var description: String {
        var parts = lookup.map { ["cannot look up \($0)"] } ?? []
        if attempts.count == 1, !hasName {
            parts.append("\(attempts[0].reason)")
        } else {
            parts += attempts.map { "\($0.address): \($0.reason)" }.sorted()
        }
        return parts.joined(separator: "; ")
    }
}
