internal import Bytes
internal import Coordination
internal import Determinism
internal import GRPC
internal import HTTP2
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import Protobuf
internal import Reactor

/// The calls of one batch. Their services see it as a connection, and the real connection sees it as one stream of
/// responses.
///
/// While the client has not read that stream, its reads and large responses wait as those of a connection do.
final class BatchConnection: CallConnection {
    struct Part {
        let method: Int
        let requestID: RequestIDField
        private(set) var fences: [[UInt8]]
        let minRevision: UInt64
        let cursor: CallCursors.Field
        var hasEnded = false

        init(method: Int, _ call: BatchCall.Borrowed) {
            (self.method, minRevision, fences) = (method, call.minRevision, call.fences)
            cursor = call.cursor.isEmpty ? .absent : CallCursors.Field(call.cursor)
            requestID = call.requestID.isEmpty ? .absent : RequestIDField(call.requestID)
        }

        /// Adds the tokens in the metadata of the batch.
        mutating func add(shared: [[UInt8]]) { fences = shared + fences.filter { !shared.contains($0) } }

        /// The memory of the call while its batch is open, in addition to its request. It counts for the client's
        /// connection.
        var memoryBytes: Int {
            let text = if case .valid(.named(let text, _), _) = requestID { text.count } else { 0 }
            return fences.reduce(512 + text) { $0 + 72 + $1.count }
        }
    }

    /// Results are sent as soon as they reach this size, so that the connection knows how much its client has not read.
    private static let resultBytesMax = 16 << 10

    private let stream: Call
    private unowned let service: BatchService
    private let firstNumber: UInt32
    private var parts: [Part]
    private let partBytes: Int
    private(set) var openCount: Int
    private let token: [UInt8]?
    private let deadline: Instant?
    private let requiresLeader: Bool
    /// The cursors in the metadata of the batch. The client's cursor is left out unless it is outdated.
    private var sharedCursors: CallCursors
    /// A ``HoldfastAPI/BatchResponse`` that was not sent yet.
    private var results: [UInt8] = []
    private var isDue = false
    private var isCongested = false
    private var hasEnded = false
    private var postponed: [(call: CallID, read: () throws(RequestError) -> Void)] = []
    private let memory: Reservation
    private var reservations: [CallID: Reservation]?

    init(_ stream: Call, _ parts: [Part], from firstNumber: UInt32, of service: BatchService) {
        (self.stream, self.parts, self.firstNumber, self.service) = (stream, parts, firstNumber, service)
        (token, deadline, requiresLeader, openCount) = (
            stream.token, stream.deadline, stream.requiresLeader, parts.count
        )
        memory = Reservation(for: .calls, in: stream.account)
        sharedCursors = stream.cursors
        if case .given(let own, _) = sharedCursors.client, own.belongs(to: service.member.flags.history) {
            sharedCursors.client = .absent
        }
        partBytes = parts.reduce(0) { $0 + $1.memoryBytes }
        results.reserveCapacity(40 * parts.count)
        countMemory()
    }

    func call(at place: Int) -> Call {
        Call(CallID(number: firstNumber + UInt32(place)), on: self, number: stream.connectionNumber)
    }

    private func place(of call: CallID) -> Int { Int(call.number &- firstNumber) }

    // MARK: The stream

    func sendResults() {
        isDue = false
        guard !hasEnded, !isCongested, !results.isEmpty else { return }
        switch stream.send(results) {
        case .accepted: results = []
        case .congested: (results, isCongested) = ([], true)
        case .rejected: isCongested = true
        case .gone: return cancel()
        }
        guard openCount == 0, results.isEmpty else { return countMemory() }
        end()
        stream.finish()
    }

    func isWritable() {
        isCongested = false
        sendResults()
        while !hasEnded, !isCongested, let (call, read) = postponed.popLast() { resume(call, read) }
        service.member.loop.requestTurn()
    }

    func cancel() {
        guard !hasEnded else { return }
        end()
        service.wasCancelled(self)
    }

    /// Ends the calls of a cancelled batch that have no result.
    func cancelCalls() {
        for place in parts.indices where !parts[place].hasEnded {
            service.member.cancelled(call(at: place))
            parts[place].hasEnded = true
            stream.countEnd(ofPart: parts[place].method, .cancelled)
        }
    }

    private func end() {
        (hasEnded, results, postponed, reservations) = (true, [], [], nil)
        countMemory()
        service.hasEnded(stream)
    }

    private func countMemory() { memory.bytes = hasEnded ? 0 : partBytes + results.count }

    var account: MemoryAccount { memory.account }

    func reservation(of call: CallID, for use: MemoryUse) -> Reservation {
        if let known = reservations?[call] { return known }
        let made = Reservation(for: use, in: account)
        if reservations == nil { reservations = [:] }
        if !hasEnded { reservations?[call] = made }
        return made
    }

    // MARK: What the client has sent

    var memberFacts: any MemberFacts { stream.memberFacts }
    var peer: SocketAddress { stream.peer }
    var certificate: UserCertificate? { stream.certificate }
    var isOfEtcdGoClient: Bool { false }
    func methodIndex(of call: CallID) -> Int? { parts[place(of: call)].method }
    func deadline(of call: CallID) -> Instant? { deadline }
    func requiresLeader(_ call: CallID) -> Bool { requiresLeader }
    func token(of call: CallID) -> [UInt8]? { token }

    func requestID(of call: CallID) -> RequestIDField {
        return parts[place(of: call)].requestID
    }

    func fences(of call: CallID) -> [[UInt8]] {
        return parts[place(of: call)].fences
    }

    func hasConditions(_ call: CallID) -> Bool {
        let place = place(of: call)
        if case .absent = parts[place].requestID, parts[place].minRevision == 0 { return !parts[place].fences.isEmpty }
        return true
    }

    func hasCursors(_ call: CallID) -> Bool {
        guard case .absent = parts[place(of: call)].cursor, case .absent = sharedCursors.reader,
            case .absent = sharedCursors.client
        else { return true }
        return false
    }

    func cursors(of call: CallID) -> CallCursors {
        let own = parts[place(of: call)].cursor
        return CallCursors(reader: own == .absent ? sharedCursors.reader : own, client: sharedCursors.client)
    }

    func minRevision(of call: CallID) -> UInt64? { parts[place(of: call)].minRevision }
    func number(of field: [UInt8], _ call: CallID) -> UInt64? { nil }
    func has(_ field: [UInt8], _ call: CallID) -> Bool { false }
    func unknownField(of call: CallID) -> String? { nil }

    // MARK: Responses

    func respond(_ call: CallID, _ message: [UInt8], again replay: Outcome.Replay, fence: String?) {
        end(call, .ok) { place, results in
            guard replay != .none || fence != nil else {
                return BatchResult.encodeElement(call: place, message: message, to: &results)
            }
            var result = BatchResult()
            (result.call, result.message, result.fence) = (place, message, fence ?? "")
            if replay != .none { result.replay = replay == .whole ? "whole" : "shortened" }
            results.appendElement(1, result)
        }
    }

    func reject(_ call: CallID, _ error: RequestError) {
        end(call, error.code) { place, results in
            var result = BatchResult()
            (result.call, result.code, result.error) = (place, UInt32(error.code.rawValue), error.message)
            (result.outcome, result.details) = (error.outcome.rawValue, error.details ?? [])
            result.errorClass = error.errorClass.rawValue
            if error.rejectsAttempt { result.attempt = RequestError.Outcome.notApplied.rawValue }
            results.appendElement(1, result)
        }
    }

    @inline(__always)
    private func end(_ call: CallID, _ code: StatusCode, _ encode: (_ place: UInt32, inout [UInt8]) -> Void) {
        let place = place(of: call)
        guard !hasEnded, !parts[place].hasEnded else { return }
        parts[place].hasEnded = true
        openCount -= 1
        reservations?[call] = nil
        stream.countEnd(ofPart: parts[place].method, code)
        encode(UInt32(place), &results)
        if isCongested {
            countMemory()
        } else if openCount == 0 || results.count >= Self.resultBytesMax {
            sendResults()
        } else if !isDue {
            isDue = true
            service.hasResults(self)
        }
    }

    // MARK: Backpressure

    var hasUnreadResponses: Bool { isCongested || stream.hasUnreadResponses }
    var responseCopies: Int { 2 * stream.responseCopies }
    var hasStalledLately: Bool { stream.hasStalledLately }
    func hasRoom(forResponseOf bytes: Int) -> Bool { !isCongested && stream.hasRoom(forResponseOf: bytes) }

    func postpone(_ call: CallID, _ read: @escaping () throws(RequestError) -> Void) {
        guard !isCongested else { return postponed.append((call, read)) }
        stream.whenResponsesAreRead { [self] in resume(call, read) }
    }

    private func resume(_ id: CallID, _ read: () throws(RequestError) -> Void) {
        guard !hasEnded else { return }
        service.member.resume(read, call(at: place(of: id)))
        service.member.loop.requestTurn()
    }

    // MARK: What only streams and lists need

    /// The methods of a batch have one response.
    @discardableResult
    private func noStream(_ call: CallID) -> SendOutcome {
        reject(call, service.member.unexpected("a call of a batch is used as a stream"))
        return .gone
    }

    func countBegin(ofPart method: Int) {}
    func countEnd(ofPart method: Int, _ code: StatusCode, in call: CallID) {}
    func beginResponse(_ call: CallID) { noStream(call) }
    func send(_ call: CallID, _ message: [UInt8]) -> SendOutcome { noStream(call) }
    func send(_ call: CallID, _ batch: MessageBatch) -> SendOutcome { noStream(call) }
    func finish(_ call: CallID) { noStream(call) }
    func stream(_ call: CallID, _ responses: any ResponseStream) { noStream(call) }
    func wake(_ call: CallID) { noStream(call) }
    func endStream(_ call: CallID, _ error: RequestError) { reject(call, error) }
    func postponeList(_ call: CallID, _ read: @escaping () throws(RequestError) -> Void) { noStream(call) }
    func waitForMemory(_ call: CallID) { noStream(call) }
    func pauseRequests(_ call: CallID) { noStream(call) }
    func resumeRequests(_ call: CallID) { noStream(call) }
    func holdsBack(_ call: CallID) -> Bool { false }
    func mayReadHistory(_ call: CallID) -> Bool { false }
}
