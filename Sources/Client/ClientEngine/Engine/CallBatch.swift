internal import ClientCore
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import Protobuf

/// Calls that are sent to a member as one message, because they became ready in the same turn of the event loop.
final class CallBatch {
    /// A longer request gains nothing from a batch. Every member accepts a message of ``bytesMax``.
    private static let requestBytesMax = 16 << 10
    private static let bytesMax = 128 << 10
    /// An attempt in a batch may last this much longer than it would alone.
    private static let timeTolerance = Duration.milliseconds(20)

    /// An element is nil once its call has ended or was cancelled.
    private(set) var calls: [PendingCall?] = []
    private(set) var openCount = 0
    let token: String?
    let patience: CallRouter.Patience
    /// The shortest and the longest time limit of the calls.
    private(set) var times: ClosedRange<Duration>
    private var bytes = 0
    /// Nil until it is sent.
    var id: CallID?
    private(set) var hasResults = false

    init(like call: PendingCall, within time: Duration) {
        (token, patience, times) = (call.token, call.patience, time...time)
    }

    static func mayContain(_ call: PendingCall) -> Bool {
        call.inbox == nil && call.request.fields.isEmpty && call.request.message.count <= requestBytesMax
            && BatchCall.Method(call.request.method) != nil
    }

    /// Returns the call's index in the batch; nil if the call does not fit.
    func add(_ call: PendingCall, within time: Duration) -> Int? {
        let wider = min(times.lowerBound, time)...max(times.upperBound, time)
        guard calls.count < BatchRequest.callsMax, bytes < Self.bytesMax, call.token == token,
            call.patience == patience,
            wider.upperBound - wider.lowerBound <= Self.timeTolerance
        else { return nil }
        calls.append(call)
        (openCount, times, bytes) = (openCount + 1, wider, bytes + call.request.message.count + 48)
        return calls.count - 1
    }

    func remove(at place: Int) -> PendingCall? {
        guard calls.indices.contains(place), let call = calls[place].take() else { return nil }
        openCount -= 1
        return call
    }

    /// Leaves out the calls that were cancelled.
    func encode() -> [UInt8] {
        if openCount < calls.count { calls.removeAll { $0 == nil } }
        var message: [UInt8] = []
        message.reserveCapacity(bytes)
        for case (let place, let call?) in calls.enumerated() {
            call.place?.attempt = .inBatch(self, place)
            BatchCall.encodeElement(
                BatchCall.Method(call.request.method) ?? BatchCall.Method(rawValue: 0), call.request.message,
                requestID: call.idText ?? "", fences: call.fences,
                minRevision: UInt64(clamping: call.request.minRevision?.number ?? 0), cursor: call.request.cursor ?? "",
                to: &message)
        }
        return message
    }

    /// Removes the calls whose results a ``HoldfastAPI/BatchResponse`` has, and passes each to `body` with its status and trailers.
    func take(_ response: UnsafeRawBufferPointer, _ body: (PendingCall, Status, Metadata) -> Void) {
        hasResults = true
        // If the response is malformed, its calls end with the batch, and their outcome is unknown.
        try? response.forEachBatchElement { element throws(ProtobufError) in
            if let (place, message) = try BatchResult.success(in: element) {
                guard let call = remove(at: Int(place)) else { return }
                call.result = message
                return body(call, .ok, Metadata())
            }
            let result = try BatchResult(decoding: element, limits: .response)
            guard let call = remove(at: Int(result.call)) else { return }
            var trailers = Metadata()
            if !result.outcome.isEmpty { trailers.append("holdfast-outcome", result.outcome) }
            if !result.errorClass.isEmpty { trailers.append(ErrorClass.field, result.errorClass) }
            if !result.attempt.isEmpty { trailers.append(AttemptOutcome.field, result.attempt) }
            if !result.replay.isEmpty { trailers.append("holdfast-replay", result.replay) }
            if !result.fence.isEmpty { trailers.append("holdfast-fence", result.fence) }
            if !result.details.isEmpty { trailers.append("grpc-status-details-bin", result.details) }
            if result.code == 0 { call.result = result.message }
            body(call, Status(StatusCode(rawValue: Int(result.code)) ?? .unknown, result.error), trailers)
        }
    }
}
