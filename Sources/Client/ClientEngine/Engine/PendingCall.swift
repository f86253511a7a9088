internal import ClientCore
internal import Determinism
internal import GRPC
internal import HoldfastAPI

/// A call that has not ended. Used only on the client's thread.
final class PendingCall {
    enum Attempt {
        case alone(CallID)
        /// The batch, and the call's index in it.
        case inBatch(CallBatch, Int)
    }

    let ticket: RoutedCallID
    let request: CallRequest
    var id: RequestIDAllocator.ID?
    /// The number of attempts that a member may have executed.
    var attempts = 0
    var patience = CallRouter.Patience.waits
    /// When the first attempt was sent, on the clock of sessions.
    var sentAt: UInt64 = 0
    var deadline = Instant(nanoseconds: .max)
    /// The connection of the current attempt, and where the attempt is there.
    var place: (channel: Channel, attempt: Attempt)?
    var result: [UInt8]?
    /// How the last attempt ended.
    var end: (status: Status, trailers: Metadata)?
    /// The error message of the last attempt that failed for another reason than a timeout.
    var cause: String?
    /// Receives the messages of a stream; nil for other calls.
    let inbox: StreamInbox?
    /// Whether the inbox has received a message. A retry of the same request would then deliver it again.
    var hasStreamed = false
    /// The auth token of the last attempt.
    var token: String?
    /// How often the call was rejected because of its auth token.
    var staleTokens = 0
    /// How many attempts in a row were rejected because of their auth token, and the number of the last one. The total
    /// is no use as a limit, because many tokens expire during a call that waits for days.
    var staleRun = (count: 0, lastAttempt: 0)
    /// Whether an attempt that the router does not track may have been applied: one before the last rejection of an
    /// auth token, or one of another call with the same request ID of the application.
    var mayHaveBeenApplied: Bool
    let deliver: (CallResult) -> Void
    var observation: (any CallObservation)?

    init(
        _ ticket: RoutedCallID, _ request: CallRequest, inbox: StreamInbox? = nil,
        _ deliver: @escaping (CallResult) -> Void
    ) {
        self.ticket = ticket
        self.request = request
        self.inbox = inbox
        self.deliver = deliver
        mayHaveBeenApplied = request.namedID != nil
    }

    var hasID: Bool { id != nil || request.namedID != nil }

    /// How often the cluster has deleted the client ID before this write arrived.
    var evictions = 0

    var idText: String? { id?.text ?? request.namedID }

    var fences: [String] { request.isFenced ? request.grants.tokens.map { "\($0)" } : [] }

    var metadata: Metadata {
        var metadata = Metadata()
        if let token { metadata.append("token", token, isSensitive: true) }
        if let idText { metadata.append("holdfast-request-id", idText) }
        for fence in fences { metadata.append("holdfast-fence", fence) }
        if let revision = request.minRevision { metadata.append("holdfast-min-revision", "\(revision)") }
        if let cursor = request.cursor { metadata.append(CursorFields.reader, cursor) }
        for field in request.fields { metadata.append(field.name, field.value) }
        metadata.append(patience)
        return metadata
    }
}

extension Metadata {
    mutating func append(_ patience: CallRouter.Patience) {
        guard patience != .waits else { return }
        // `hasleader` is the only requirement that etcd supports.
        if first("hasleader") == nil { append("hasleader", "true") }
        if patience == .failsOver { append(Failover.field, "1") }
    }
}
