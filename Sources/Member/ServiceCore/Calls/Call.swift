internal import Bytes
package import Coordination
package import Determinism
public import GRPC
package import HTTP2
package import LinuxSystem
package import Replica

/// A client's call of a gRPC method, as services use it: its metadata, and its responses.
///
/// A call that has ended ignores further responses, so a service may respond late.
public struct Call: Hashable {
    private let connection: any CallConnection
    /// The number of the connection among those of this member; never 0.
    package let connectionNumber: UInt32
    /// The number of the call on its connection.
    private let id: CallID
    /// Set by the admission if the responses get cursors. The member outlives its calls.
    unowned(unsafe) var cursorSource: ServiceHost?

    public init(_ id: CallID, on connection: any CallConnection, number: UInt32) {
        (self.connection, connectionNumber, self.id) = (connection, number, id)
    }

    /// The index of the method in ``AnyMethod/all``; nil if the connection has ended the call.
    var methodIndex: Int? { connection.methodIndex(of: id) }

    /// Identifies the call among all calls of this member, and in the replica.
    package var requestID: RequestID { RequestID(session: connectionNumber, call: id) }

    /// The member that received the call.
    package var memberFacts: any MemberFacts { connection.memberFacts }

    public static func == (one: Call, other: Call) -> Bool { one.id == other.id && one.connection === other.connection }

    public func hash(into hasher: inout Hasher) { hasher.combine(requestID) }

    // MARK: What the client has sent with it

    /// The client's deadline; nil if there is none.
    package var deadline: Instant? { connection.deadline(of: id) }

    /// The client's metadata requests an error while there is no leader.
    package var requiresLeader: Bool { connection.requiresLeader(id) }

    /// The client's auth token.
    var token: [UInt8]? { connection.token(of: id) }

    /// False if the call has no request ID, no fencing token and no minimum revision.
    var hasConditions: Bool { connection.hasConditions(id) }

    /// The lowest revision at which the call may be served: 0 for any, nil if the metadata is malformed.
    var minRevision: UInt64? { connection.minRevision(of: id) }

    var hasCursors: Bool { connection.hasCursors(id) }

    package var cursors: CallCursors { connection.cursors(of: id) }

    /// The request ID of a write.
    var requestIDField: RequestIDField { connection.requestID(of: id) }

    /// The fencing tokens of a write, as text.
    var fences: [[UInt8]] { connection.fences(of: id) }

    /// The value of a numeric metadata field.
    package func number(of field: [UInt8]) -> UInt64? { connection.number(of: field, id) }

    func has(_ field: [UInt8]) -> Bool { connection.has(field, id) }

    var unknownField: String? { connection.unknownField(of: id) }

    package var peer: SocketAddress { connection.peer }

    /// Whether the client is etcd's library for Go, as in etcdctl and Kubernetes.
    var isOfEtcdGoClient: Bool { connection.isOfEtcdGoClient }

    /// The client's verified certificate; nil if it has none, and for calls of the JSON API.
    package var certificate: UserCertificate? { connection.certificate }

    // MARK: One response

    /// Sends the only response, and ends the call.
    package func respond(_ message: [UInt8]) { respond(message, again: .none) }

    /// Sends the only response, and ends the call. If the response is the stored result of an earlier attempt, a
    /// trailer says so.
    ///
    /// - Parameter fence: the fencing token of a grant whose response is an etcd message, and so has no field for it.
    package func respond(_ message: [UInt8], again replay: Outcome.Replay, fence: String? = nil) {
        guard cursorSource != nil else { return connection.respond(id, message, again: replay, fence: fence) }
        connection.respond(id, addingCursor(to: message), again: replay, fence: fence)
    }

    @inline(never)
    func addingCursor(to message: [UInt8]) -> [UInt8] {
        guard let cursorSource else { return message }
        var copy: [UInt8] = []
        copy.reserveCapacity(message.count + ServiceHost.cursorBytesMax)
        copy += message
        cursorSource.addCursor(to: &copy, at: 0)
        return copy
    }

    func withCursors(of source: ServiceHost) -> Call {
        var call = self
        call.cursorSource = source
        return call
    }

    /// For responses that have their cursors already.
    var withoutCursors: Call {
        var call = self
        call.cursorSource = nil
        return call
    }

    /// Ends the call with an error. With a request ID its outcome is unknown, because another attempt may be applied.
    ///
    /// That is true for `INVALID_ARGUMENT` too: auth tokens expire, and members have different limits.
    package func fail(_ error: RequestError) {
        var error = error
        if case .valid = requestIDField {
            (error.rejectsAttempt, error.outcome) = (error.outcome == .notApplied, .unknown)
        }
        connection.reject(id, error)
    }

    /// Ends the call with an error that the log has stored for its request ID, if it has one.
    func failAllAttempts(_ error: RequestError) { connection.reject(id, error) }

    /// Whether the client must read more of its earlier responses before it gets this one.
    var hasUnreadResponses: Bool { connection.hasUnreadResponses }

    /// Runs `read` once the client has read enough of its earlier responses.
    func whenResponsesAreRead(_ read: @escaping () throws(RequestError) -> Void) {
        connection.postpone(id, read)
    }

    /// Like ``whenResponsesAreRead(_:)``, for a response that may be large: it also waits until the member has memory.
    func whenThereIsRoom(_ read: @escaping () throws(RequestError) -> Void) { connection.postponeList(id, read) }

    /// Whether the client has read so much that the connection can take a large response.
    func hasRoom(forResponseOf bytes: Int) -> Bool { connection.hasRoom(forResponseOf: bytes) }

    /// How many times its size a response takes in memory on its way to the client.
    package var responseCopies: Int { connection.responseCopies }

    var hasStalledLately: Bool { connection.hasStalledLately }

    // MARK: Several responses

    /// Sends the initial metadata at once, so that the client knows that the call has begun.
    package func beginResponse() { connection.beginResponse(id) }

    /// Sends one of several responses.
    @discardableResult
    package func send(_ message: [UInt8]) -> SendOutcome { connection.send(id, addingCursor(to: message)) }

    /// Sends several responses together, or none of them. The caller adds their cursors.
    func send(_ batch: MessageBatch) -> SendOutcome { connection.send(id, batch) }

    /// Ends the call successfully, after its last response.
    package func finish() { connection.finish(id) }

    /// Sends all messages of `responses`, as fast as the client reads them.
    package func stream(_ responses: any ResponseStream) {
        guard let cursorSource else { return connection.stream(id, responses) }
        connection.stream(id, StreamWithCursors(responses: responses, member: cursorSource))
    }

    /// Resumes a ``ResponseStream`` that waited for data.
    package func wake() { connection.wake(id) }

    /// A function that calls ``wake()``, for use by the stream itself. It holds the connection weakly, because the
    /// connection owns the stream.
    package var waker: () -> Void { { [weak connection, id] in connection?.wake(id) } }

    /// Ends a call with a ``ResponseStream`` early.
    package func failStream(_ error: RequestError) { connection.endStream(id, error) }

    /// Stops reading requests whose client does not read the responses.
    func pauseRequests() { connection.pauseRequests(id) }

    func resumeRequests() { connection.resumeRequests(id) }

    /// Whether to hold back data for the call. It is notified when its client has read more.
    package func holdsBack() -> Bool { connection.holdsBack(id) }

    /// Notifies the call when the member has memory again.
    package func waitForMemory() { connection.waitForMemory(id) }

    /// Whether a watch stream may read old revisions now. If not, it is resumed later.
    func mayReadHistory() -> Bool { connection.mayReadHistory(id) }

    /// Counts a call of this batch in the metrics of its method.
    func countBegin(ofPart method: Int) { connection.countBegin(ofPart: method) }

    func countEnd(ofPart method: Int, _ code: StatusCode) { connection.countEnd(ofPart: method, code, in: id) }

    // MARK: Memory

    var account: MemoryAccount { connection.account }

    /// The memory reservation that is released when the call ends. The first caller decides its use.
    func reservation(for use: MemoryUse) -> Reservation { connection.reservation(of: id, for: use) }
}
