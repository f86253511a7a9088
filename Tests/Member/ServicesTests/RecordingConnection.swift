import Coordination
import Determinism
import EtcdAPI
import GRPC
import HTTP2
import HoldfastAPI
import LinuxSystem
import MVCC
import Testing

@testable import Services

/// A call, and what its service has sent.
final class RecordedCall {
    let call: Call
    let method: Int
    var token: [UInt8]?
    var responses: [[UInt8]] = []
    /// Nil until the call has ended.
    var status: StatusCode?
    var error: RequestError?
    var replay = Outcome.Replay.none
    var fence: String?
    /// Metadata of the call.
    var requestID: [UInt8]?
    var fences: [[UInt8]] = []
    var cursors = CallCursors()
    var minRevision: UInt64? = 0
    var numbers: [String: UInt64] = [:]

    init(_ call: Call, method: Int) { (self.call, self.method) = (call, method) }
}

/// Facts that a test sets.
final class FixedMemberFacts: MemberFacts {
    var backupsBeingSent = 0
    var backupProblems: [String] = []
    func overview(_ request: InspectRequest, stuckWork: [Finding], isForRoot: Bool) -> ClusterOverview {
        ClusterOverview()
    }
    func rewriteFiles(then completion: @escaping (String?) -> Void) { completion(nil) }
    func sendToPeers(loadReport: UnsafeRawBufferPointer) {}
}

/// The connection of a client that reads each response at once.
final class RecordingConnection: CallConnection {
    private var calls: [CallID: RecordedCall] = [:]
    private var streams: [CallID: any ResponseStream] = [:]

    func begin(_ method: AnyMethod) throws -> RecordedCall {
        let id = CallID(number: UInt32(2 * calls.count + 1))
        let call = RecordedCall(
            Call(id, on: self, number: 1), method: try #require(AnyMethod.all.firstIndex(of: method)))
        calls[id] = call
        return call
    }

    let facts = FixedMemberFacts()
    var memberFacts: any MemberFacts { facts }

    let peer = SocketAddress.loopback(port: 1)
    var certificate: UserCertificate?
    let isOfEtcdGoClient = false
    func methodIndex(of call: CallID) -> Int? { calls[call]?.method }
    func deadline(of call: CallID) -> Instant? { nil }
    func requiresLeader(_ call: CallID) -> Bool { false }
    func token(of call: CallID) -> [UInt8]? { calls[call]?.token }
    func requestID(of call: CallID) -> RequestIDField {
        calls[call]?.requestID?.withUnsafeBytes { RequestIDField($0) } ?? .absent
    }
    func hasConditions(_ call: CallID) -> Bool {
        requestID(of: call) != .absent || !fences(of: call).isEmpty || minRevision(of: call) != 0
    }
    func hasCursors(_ call: CallID) -> Bool { cursors(of: call) != CallCursors() }
    func cursors(of call: CallID) -> CallCursors { calls[call]?.cursors ?? CallCursors() }
    func minRevision(of call: CallID) -> UInt64? { calls[call]?.minRevision }
    func fences(of call: CallID) -> [[UInt8]] { calls[call]?.fences ?? [] }
    func number(of field: [UInt8], _ call: CallID) -> UInt64? {
        calls[call]?.numbers[String(decoding: field, as: UTF8.self)]
    }
    func has(_ field: [UInt8], _ call: CallID) -> Bool { false }
    func unknownField(of call: CallID) -> String? { nil }

    func respond(_ call: CallID, _ message: [UInt8], again replay: Outcome.Replay, fence: String?) {
        calls[call]?.replay = replay
        calls[call]?.fence = fence
        _ = send(call, message)
        finish(call)
    }

    func send(_ call: CallID, _ message: [UInt8]) -> SendOutcome {
        guard let call = calls[call], call.status == nil else { return .gone }
        call.responses.append(message)
        return .accepted
    }

    /// Each message of a batch has gRPC's prefix: a flag, and four bytes of length.
    func send(_ call: CallID, _ batch: MessageBatch) -> SendOutcome {
        var rest = batch.bytes[...]
        while !rest.isEmpty {
            let length = rest.prefix(5).dropFirst().reduce(0) { $0 << 8 | Int($1) }
            guard send(call, Array(rest.dropFirst(5).prefix(length))) == .accepted else { return .gone }
            rest = rest.dropFirst(5 + length)
        }
        return .accepted
    }

    func stream(_ call: CallID, _ responses: any ResponseStream) {
        streams[call] = responses
        wake(call)
    }

    func wake(_ call: CallID) {
        while streams[call]?.isFinished == false {
            if let message = streams[call]?.next() {
                _ = send(call, message)
                continue
            }
            switch streams[call]?.idleReason {
            case .working: continue
            case .waiting, nil: return
            case .rejected(let error): return reject(call, error)
            }
        }
        finish(call)
    }

    /// The calls of batches, as the metrics count them.
    private(set) var parts = (begun: 0, ended: [StatusCode]())
    func countBegin(ofPart method: Int) { parts.begun += 1 }
    func countEnd(ofPart method: Int, _ code: StatusCode, in call: CallID) { parts.ended.append(code) }

    func beginResponse(_ call: CallID) {}
    func finish(_ call: CallID) { end(call, .ok) }
    func endStream(_ call: CallID, _ error: RequestError) { reject(call, error) }

    func reject(_ call: CallID, _ error: RequestError) {
        if calls[call]?.status == nil { calls[call]?.error = error }
        end(call, error.code)
    }

    private func end(_ call: CallID, _ status: StatusCode) {
        (streams[call], reservations[call]) = (nil, nil)
        if calls[call]?.status == nil { calls[call]?.status = status }
    }

    let hasUnreadResponses = false
    let account: MemoryAccount
    private var reservations: [CallID: Reservation] = [:]

    init(in ledger: MemoryLedger) { account = MemoryAccount(in: ledger, of: "a test") }

    func reservation(of call: CallID, for use: MemoryUse) -> Reservation {
        let reservation = reservations[call] ?? Reservation(for: use, in: account)
        reservations[call] = reservation
        return reservation
    }

    func postpone(_ call: CallID, _ read: @escaping () throws(RequestError) -> Void) {
        Issue.record("a read was postponed although the client has read everything")
    }
    /// Whether the connection takes a large response, and the lists that wait for memory.
    var hasRoomForResponses = true
    private(set) var lists: [() throws(RequestError) -> Void] = []
    let responseCopies = 1
    let hasStalledLately = false
    func postponeList(_ call: CallID, _ read: @escaping () throws(RequestError) -> Void) { lists.append(read) }
    func hasRoom(forResponseOf bytes: Int) -> Bool { hasRoomForResponses }
    func waitForMemory(_ call: CallID) {}
    func pauseRequests(_ call: CallID) {}
    func resumeRequests(_ call: CallID) {}
    func holdsBack(_ call: CallID) -> Bool { false }
    func mayReadHistory(_ call: CallID) -> Bool { true }
}
