internal import ChaosCore
internal import ClientCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import Protobuf

/// Records the calls of one client of the shared workloads, except streams and waits for locks.
struct CallRecorder: CallObserver {
    let client: Int
    let context: WorkloadContext

    func begin(_ call: ObservedCall) -> any CallObservation { RecordedCall(call, self) }
}

private final class RecordedCall: CallObservation {
    private let call: ObservedCall
    private let owner: CallRecorder
    private let start: UInt64
    private var isStream = false

    init(_ call: ObservedCall, _ owner: CallRecorder) {
        (self.call, self.owner, start) = (call, owner, owner.context.recorder.now)
    }

    func beganAttempt(requestID: String?) {}

    func endedAttempt(_ end: CallEnd) {}

    func received(_ message: [UInt8]) { isStream = true }

    func ended(_ end: ObservedCall.End, requestID: String?) {
        guard !isStream, call.method != .locksWait, call.method != .queuesWait else { return }
        let (recorder, method) = (owner.context.recorder, String(call.method.name))
        switch end {
        case .error(let failure):
            let (code, mayBeApplied) = (failure.code, failure.mayBeApplied)
            switch HoldfastError(HoldfastError.Code(code), .unknown, "").kind {
            case .cancelled: break
            // Like a comparison that fails, these are regular results.
            case .conflict, .notFound: recorder.note(owner.client, since: start, .responded(method, revision: nil))
            default:
                recorder.note(owner.client, since: start, .failed(method, reason: code, mayBeApplied: mayBeApplied))
            }
        case .response(let response, _):
            do {
                // A named request ID may return the result of an earlier call.
                let kind = requestID?.hasPrefix("u/") == true ? nil : try kind(of: response)
                recorder.note(owner.client, since: start, kind ?? .responded(method, revision: nil))
            } catch {
                recorder.remark("a message of \(method) cannot be decoded: \(error)")
            }
        }
    }

    /// The event to record for a response. Nil unless the call is a linearizable read of keys, or writes a key whose
    /// versions are read from the members at the end.
    private func kind(of response: [UInt8]) throws -> WorkloadEvent.Kind? {
        switch call.method {
        case .kvRange where try !RangeRequest(decoding: call.message, limits: .response).serializable:
            let header = try RangeResponse(decoding: response, limits: .response).header
            return .responded(String(call.method.name), revision: header?.revision)
        case .kvPut:
            let header = try PutResponse(decoding: response, limits: .response).header
            return write(try PutRequest(decoding: call.message, limits: .response), header)
        case .kvTxn:
            let request = try TxnRequest(decoding: call.message, limits: .response)
            let result = try TxnResponse(decoding: response, limits: .response)
            for operation in result.succeeded ? request.success : request.failure {
                if case .put(let put)? = operation.request, let kind = write(put, result.header) { return kind }
            }
            return nil
        default: return nil
        }
    }

    private func write(_ put: PutRequest, _ header: ResponseHeader?) -> WorkloadEvent.Kind? {
        let options = owner.context.options
        guard put.key.starts(with: options.workload.keyPrefix.utf8) else { return nil }
        return .wrote(
            key: String(decoding: put.key, as: UTF8.self), value: options.padding.value(of: put.value),
            revision: header?.revision ?? 0)
    }
}
