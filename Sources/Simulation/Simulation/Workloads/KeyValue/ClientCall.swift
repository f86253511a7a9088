internal import Coordination

/// A client's request and its outcome.
struct ClientCall {
    enum Status {
        /// The client still waits for a response.
        case pending
        case responded(ClientResponse)
        /// The client received an error: the request was not applied and never will be.
        case rejected
        /// The client received no response, or the error that the outcome is unknown.
        case unknown
    }

    let client: Int
    /// The client's connection. Each switch to another member starts a new session.
    let session: UInt64
    /// The member that received the latest attempt.
    var member: Int
    let request: ClientRequest
    /// The minimum revision of a local read: the newest that its client had seen from any member; 0 for no minimum.
    let revisionMin: Int64
    /// Simulated time, in nanoseconds.
    let sentAt: UInt64
    var deadline: UInt64
    /// When the client knew the outcome.
    var ended: UInt64 = .max
    var status = Status.pending
    /// The member's term when the request arrived.
    var term: UInt64 = 0
    /// The principal for which the member executes the request; nil while it checks no permissions.
    var principal: Principal?
    /// How the write is retried; nil if it is not.
    var retry: RetriedWrite?
    /// The response on its way from the member.
    var underway: Status?
    /// The member's incarnation that sent the response.
    var incarnation: UInt32 = 0

    var isPending: Bool {
        if case .pending = status { true } else { false }
    }

    /// Whether the client received a response that is not an error of the cluster.
    var hasResponse: Bool { status.hasResponse }

    /// The command of a write, with its request ID if it has one.
    var command: Command? { request.command.map { retry?.conditional($0) ?? $0 } }
}

extension ClientCall.Status {
    var hasResponse: Bool {
        if case .responded = self { true } else { false }
    }
}
