internal import Coordination
internal import GRPC
internal import HTTP2
internal import Replica

/// One client's keepalive stream.
final class LeaseStream {
    let call: Call
    /// Identifies the call among those of all sessions.
    let id: RequestID
    /// The fencing tokens of the call, on which each renewal depends.
    let fences: [Fence]
    /// Set by the first renewal with a valid auth token. The stream then outlives that token and its password, but not
    /// its user.
    var login: Principal?
    /// How many keepalives have no response yet.
    private var waiting = 0
    /// The client sends no more requests. The stream ends with the last response.
    private var isHalfClosed = false
    private(set) var hasEnded = false
    /// Bytes of responses since the client last read one.
    private var untakenBytes = 0
    private var isFull = false

    /// Responses for which there was no room.
    private var unsent: [[UInt8]] = []

    /// The member stops reading requests of a client that does not read responses.
    /// Requests that are already on their way cause fewer bytes than this. The stream of a client that exceeds its flow-control window is ended.
    private static let untakenBytesMax = 1 << 20

    init(_ call: Call, fences: [Fence]) {
        (self.call, self.fences) = (call, fences)
        id = call.requestID
    }

    func ask() { waiting += 1 }

    func halfClose() {
        isHalfClosed = true
        finishIfDone()
    }

    func end() { hasEnded = true }

    /// Sends the response to the oldest keepalive. Returns false if the client reads too few of its responses.
    func respond(_ bytes: [UInt8]) -> Bool {
        waiting -= 1
        guard !hasEnded else { return true }
        send(bytes)
        if isFull {
            if untakenBytes == 0 { call.pauseRequests() }
            untakenBytes += bytes.count
        }
        guard untakenBytes <= Self.untakenBytesMax else { return false }
        finishIfDone()
        return true
    }

    private func send(_ bytes: [UInt8]) {
        if unsent.isEmpty {
            switch call.send(bytes) {
            case .accepted, .gone: return
            case .congested:
                isFull = true
                return
            case .rejected: break
            }
        }
        isFull = true
        unsent.append(bytes)
    }

    /// The client has read its responses.
    func resume() {
        isFull = false
        if untakenBytes > 0 { call.resumeRequests() }
        untakenBytes = 0
        var waiting: [[UInt8]] = []
        swap(&waiting, &unsent)
        for bytes in waiting { send(bytes) }
        finishIfDone()
    }

    private func finishIfDone() {
        guard isHalfClosed, waiting == 0, unsent.isEmpty, !hasEnded else { return }
        hasEnded = true
        call.finish()
    }
}
