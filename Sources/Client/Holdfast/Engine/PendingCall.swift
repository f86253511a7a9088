internal import ClientCore
internal import Determinism
internal import GRPC
internal import HoldfastAPI

/// A call that has not ended. Used only on the client's thread.
final class PendingCall {
    enum Attempt {
        case alone(CallID)
        /// With its place in the batch.
        case inBatch(CallBatch, Int)
    }

    let ticket: RoutedCallID
    let request: CallRequest
    var id: RequestIDAllocator.ID?
    /// Those that a member may have executed.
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
    /// The message of the last attempt that did not end only because its time was up.
    var cause: String?
    /// Receives the messages of a stream; nil for other calls.
    let inbox: StreamInbox?
    /// Whether the inbox has got a message. The same request would then deliver it again.
    var hasStreamed = false
    /// The user's authentication token in the last attempt.
    var token: String?
    /// How often the call was rejected because of its token.
    var staleTokens = 0
    /// How many of the last attempts were rejected so, and the number of the last. A call that waits for days meets many expired tokens.
    var staleRun = (count: 0, lastAttempt: 0)
    /// Whether an attempt that the router does not know may have been applied: one before the last such rejection,
    /// or one of another call with the same ID of the application.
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
        // etcd knows only this one.
        if first("hasleader") == nil { append("hasleader", "true") }
        if patience == .failsOver { append(Failover.field, "1") }
    }
}
