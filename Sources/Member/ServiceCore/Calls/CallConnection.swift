public import Coordination
public import Determinism
public import GRPC
public import HTTP2
public import LinuxSystem

/// The connection behind a ``Call``, which documents each operation. In a member it is `GRPCSession`; tests have one without a socket.
public protocol CallConnection: AnyObject {
    var memberFacts: any MemberFacts { get }

    // MARK: What the client has sent

    var peer: SocketAddress { get }
    var certificate: UserCertificate? { get }
    var isOfEtcdGoClient: Bool { get }
    func methodIndex(of call: CallID) -> Int?
    func deadline(of call: CallID) -> Instant?
    func requiresLeader(_ call: CallID) -> Bool
    func token(of call: CallID) -> [UInt8]?
    func hasConditions(_ call: CallID) -> Bool
    func hasCursors(_ call: CallID) -> Bool
    func cursors(of call: CallID) -> CallCursors
    func minRevision(of call: CallID) -> UInt64?
    func requestID(of call: CallID) -> RequestIDField
    func fences(of call: CallID) -> [[UInt8]]
    func number(of field: [UInt8], _ call: CallID) -> UInt64?
    /// Whether the call has this field of Holdfast's own, with any value.
    func has(_ field: [UInt8], _ call: CallID) -> Bool
    /// The name of a metadata field that has Holdfast's prefix but is not known.
    func unknownField(of call: CallID) -> String?

    // MARK: Responses

    func respond(_ call: CallID, _ message: [UInt8], again replay: Outcome.Replay, fence: String?)
    func reject(_ call: CallID, _ error: RequestError)
    func beginResponse(_ call: CallID)
    func send(_ call: CallID, _ message: [UInt8]) -> SendOutcome
    func send(_ call: CallID, _ batch: MessageBatch) -> SendOutcome
    func finish(_ call: CallID)
    func stream(_ call: CallID, _ responses: any ResponseStream)
    func wake(_ call: CallID)
    func endStream(_ call: CallID, _ error: RequestError)

    // MARK: Metrics

    func countBegin(ofPart method: Int)
    func countEnd(ofPart method: Int, _ code: StatusCode, in call: CallID)

    // MARK: Backpressure

    var hasUnreadResponses: Bool { get }
    func postpone(_ call: CallID, _ read: @escaping () throws(RequestError) -> Void)
    func postponeList(_ call: CallID, _ read: @escaping () throws(RequestError) -> Void)
    func hasRoom(forResponseOf bytes: Int) -> Bool
    var responseCopies: Int { get }

    /// Whether a call was ended in the last minute, because the client did not read it.
    var hasStalledLately: Bool { get }
    func waitForMemory(_ call: CallID)
    func pauseRequests(_ call: CallID)
    func resumeRequests(_ call: CallID)
    func holdsBack(_ call: CallID) -> Bool
    func mayReadHistory(_ call: CallID) -> Bool

    // MARK: Memory

    var account: MemoryAccount { get }
    func reservation(of call: CallID, for use: MemoryUse) -> Reservation
}
