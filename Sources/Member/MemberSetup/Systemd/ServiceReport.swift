/// Reports to the service manager when a member starts, serves and stops.
///
///     waiting ──── it serves ────► serving ──► stopping
///        └────────── it is asked to stop ─────────┘
///
/// While the member waits, it extends the manager's start timeout again and again: there is no time limit for the start of the other members.
package struct ServiceReport: Hashable, Sendable {
    private enum Phase: Hashable {
        /// `checks` counts the checks with this result since the last report.
        case waiting(String?, checks: Int)
        case serving
        case stopping
    }

    private var phase = Phase.waiting(nil, checks: 0)

    /// By how many seconds each request extends the start timeout. The next request is sent much earlier.
    static let timeoutSeconds = 30
    /// How often a member checks whether it serves, and after how many checks it extends the timeout again.
    package static let checkMilliseconds = 50
    static let checksPerRequest = 200

    /// `obstacle` is what the member waits for; nil if it serves. Returns the message to send now, if any.
    mutating func check(obstacle: String?) -> String? {
        guard case .waiting(let before, let checks) = phase else { return nil }
        guard let obstacle else {
            phase = .serving
            return "READY=1\nSTATUS=serving clients"
        }
        guard obstacle != before || checks + 1 == Self.checksPerRequest else {
            phase = .waiting(obstacle, checks: checks + 1)
            return nil
        }
        phase = .waiting(obstacle, checks: 0)
        return "STATUS=\(obstacle)\nEXTEND_TIMEOUT_USEC=\(Self.timeoutSeconds * 1_000_000)"
    }

    mutating func stop() -> String? {
        guard phase != .stopping else { return nil }
        phase = .stopping
        return "STOPPING=1\nSTATUS=stopping"
    }
}
