internal import Bytes
package import Coordination
internal import Determinism
internal import GRPC
internal import HoldfastAPI
package import MVCC
internal import Reactor
internal import Replica

/// Responses with many keys or large values. Each is produced only when its connection and the member have room for it.
///
///     measuring ──► waiting for room ──► encoding ──► sent
///
/// The responses of one connection take turns in their order; connections take turns with each other.
package final class LargeResponses {
    private final class Response {
        let call: Call
        /// The revision of the write to which this responds; nil for a read.
        let appliedAt: Revision?
        let replay: Outcome.Replay
        let since: Instant
        /// Nil once the call has ended.
        var encoder: ResponseEncoder?
        var isMeasured = false
        /// The memory that was set aside; nil while it waits for room.
        var reserved: Reservation?
        /// The memory of its parts while it waits.
        var held: Reservation?
        /// Since when it waits for memory and for nothing else.
        var waitsForMemorySince: Instant?

        init(
            _ encoder: ResponseEncoder, _ call: Call, _ appliedAt: Revision?, _ replay: Outcome.Replay, at now: Instant
        ) {
            (self.encoder, self.call, self.appliedAt, self.replay, since) = (encoder, call, appliedAt, replay, now)
        }
    }

    /// The responses of one connection.
    private final class Line {
        let connection: UInt32
        var responses = Queue<Response>()

        init(_ connection: UInt32) { self.connection = connection }
    }

    private enum Progress { case working, blocked, done }

    private static let noMemoryNow = "this member has no memory for the response now; retry later, or read less at once"
    private static let stepsPerTurn = 4
    /// How many waiting connections one turn checks for room.
    private static let checksPerTurn = 64
    /// How long a response keeps an old state while memory is critical.
    private static let patience: Duration = .seconds(5)
    /// How long a response waits for memory that no other response holds. It is short, so that the client gets the
    /// error within its usual timeout and can ask for less.
    private static let patienceAlone: Duration = .seconds(2)

    private unowned let member: ServiceHost
    private var byCall: [RequestID: Response] = [:]
    private var lines: [UInt32: Line] = [:]
    /// Each line is in exactly one of these two queues.
    private var working = Queue<Line>()
    private var blocked = Queue<Line>()
    private var waitingForMemory = 0
    private weak var newest: SharedView?

    init(_ member: ServiceHost) { self.member = member }

    var count: Int { byCall.count }

    var waitsForMemory: Bool { waitingForMemory > 0 }

    /// Whether the connection has a response that is not sent yet.
    func hasAny(for connection: UInt32) -> Bool { !lines.isEmpty && lines[connection] != nil }

    package func add(
        _ parts: ResponseParts, for call: Call, appliedAt: Revision? = nil, again replay: Outcome.Replay = .none
    ) {
        var parts = parts
        parts.changeHeader(call.addingCursor)
        let shared = share(&parts)
        let response = Response(ResponseEncoder(parts, shared), call, appliedAt, replay, at: member.loop.now)
        byCall[call.requestID] = response
        // Most responses are complete after one step.
        let progress = lines[call.connectionNumber] == nil ? step(response) : .blocked
        guard progress != .done else { return }
        response.held = Reservation(for: .requests, in: call.account)
        guard response.held?.raise(to: parts.memoryBytes) == true else {
            return fail(response, .retry, Self.noMemoryNow)
        }
        if let line = lines[call.connectionNumber] { return line.responses.append(response) }
        let line = Line(call.connectionNumber)
        line.responses.append(response)
        lines[line.connection] = line
        place(line, progress)
        member.loop.requestTurn()
    }

    private func share(_ parts: inout ResponseParts) -> SharedView? {
        let view = member.node.state.view
        guard parts.detach(for: view) else { return nil }
        if let newest, view.hasHistory(of: newest.view) {
            newest.view = view
            return newest
        }
        let shared = SharedView(view)
        newest = shared
        return shared
    }

    func cancel(_ call: Call) {
        if !byCall.isEmpty, let response = byCall[call.requestID] { end(response) }
    }

    /// Call this in each turn.
    func advance() {
        guard !lines.isEmpty else { return }
        var steps = Self.stepsPerTurn
        for _ in 0..<min(blocked.count, Self.checksPerTurn) where steps > Self.stepsPerTurn / 2 {
            if let line = blocked.popFirst(), advance(line) { steps -= 1 }
        }
        for _ in 0..<steps {
            if let line = working.popFirst() { advance(line) }
        }
        if !working.isEmpty { member.loop.requestTurn() }
    }

    /// Call this about once a second.
    func endHopeless() {
        guard !byCall.isEmpty else { return }
        let (memory, limit) = (member.memory, member.loop.now)
        let othersHoldMemory = memory.taken[.responses] > 1 << 20
        for id in byCall.keys.sorted() {
            guard let response = byCall[id], response.reserved == nil else { continue }
            if memory.isCritical {
                if response.since + Self.patience <= limit { fail(response, .retry, Self.noMemoryNow) }
            } else if !othersHoldMemory, let since = response.waitsForMemorySince, since + Self.patienceAlone <= limit {
                fail(
                    response, .noMemory,
                    "this member has no memory for so large a response now, so read less at once if you can; retry later"
                )
            }
        }
    }

    /// Returns false if the line can only wait.
    @discardableResult
    private func advance(_ line: Line) -> Bool {
        while let first = line.responses.first, first.encoder == nil { _ = line.responses.popFirst() }
        guard let first = line.responses.first else {
            lines[line.connection] = nil
            return false
        }
        let progress = step(first)
        place(line, progress)
        return progress != .blocked
    }

    private func place(_ line: Line, _ progress: Progress) {
        if progress == .blocked { blocked.append(line) } else { working.append(line) }
    }

    private func step(_ response: Response) -> Progress {
        if !response.isMeasured {
            guard response.encoder?.measure() == true else { return .working }
            response.isMeasured = true
        }
        if response.reserved == nil, let refusal = reserve(for: response) { return refusal }
        guard response.encoder?.encode() == true, let bytes = response.encoder?.bytes else { return .working }
        end(response)
        response.call.withoutCursors.respond(bytes, again: response.replay)
        return .done
    }

    /// Nil if the response may be encoded now.
    private func reserve(for response: Response) -> Progress? {
        guard let size = response.encoder?.size, let sorting = response.encoder?.sortingBytes else { return .done }
        let needed = size * response.call.responseCopies + sorting
        let most = min(member.memory.responseBytesMax, member.responseBytesMax * response.call.responseCopies + sorting)
        guard needed <= most else {
            let text =
                "the response would take \((needed >> 20) + 1) MiB of memory, and this member has \(most >> 20) MiB for it; read less at once, with a limit"
            fail(response, .split, text)
            return .done
        }
        let isNext = response.call.hasRoom(forResponseOf: size)
        // A client that has stalled lately may not read this response either. So it must leave half of the memory for
        // responses to others.
        let room =
            response.call.hasStalledLately
            ? (member.memory.growth(of: .responses) - member.memory.taken[.responses]) / 2
            : member.memory.roomForResponses
        let waitsForMemory = isNext && needed > room
        note(response, waitsForMemory: waitsForMemory)
        guard isNext, !waitsForMemory else { return .blocked }
        response.reserved = Reservation(needed, for: .responses, in: response.call.account)
        return nil
    }

    private func note(_ response: Response, waitsForMemory: Bool) {
        guard waitsForMemory != (response.waitsForMemorySince != nil) else { return }
        response.waitsForMemorySince = waitsForMemory ? member.loop.now : nil
        waitingForMemory += waitsForMemory ? 1 : -1
    }

    private func fail(_ response: Response, _ errorClass: ErrorClass, _ reason: String) {
        end(response)
        guard let revision = response.appliedAt else {
            let code: StatusCode = errorClass == .retry ? .unavailable : .resourceExhausted
            return response.call.fail(RequestError(code, "holdfast: \(reason)", errorClass))
        }
        // Clients know two outcomes, and only `unknown` keeps them from sending the write again without a request ID.
        var error = RequestError(
            .resourceExhausted, "holdfast: the write was applied at revision \(revision.number), but \(reason)",
            outcome: .unknown)
        error.reasons = [.init(code: "APPLIED", current: revision.number, part: 0)]
        response.call.fail(error)
    }

    private func end(_ response: Response) {
        note(response, waitsForMemory: false)
        (response.encoder, response.reserved, response.held) = (nil, nil, nil)
        byCall[response.call.requestID] = nil
    }
}

extension ServiceHost {
    /// The number of large responses that are not sent yet.
    public var largeResponseCount: Int { largeResponses.count }

    public func hasLargeResponse(for connection: UInt32) -> Bool { largeResponses.hasAny(for: connection) }
}
