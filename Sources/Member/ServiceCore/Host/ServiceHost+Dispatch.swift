internal import Bytes
internal import Determinism
internal import EtcdAPI
internal import GRPC
package import Protobuf
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration

/// Passes the calls of sessions to their services. Sessions identify a method by its index in ``AnyMethod/all``.
extension ServiceHost {
    /// A call whose only request has arrived.
    ///
    /// - Parameter hasRead: whether the call was deferred, and a linearizable read has just succeeded for it.
    public func request(_ methodIndex: Int, _ message: UnsafeRawBufferPointer, _ call: Call, hasRead: Bool = false) {
        do throws(RequestError) {
            let entrance = try admit(methodIndex, message, call, hasRead: hasRead)
            guard case .request(let handle) = services.handlers[methodIndex] else {
                throw unexpected("a method with one request has the handler of a stream")
            }
            switch entrance {
            case .deferred: break
            case .admitted: try handle(message, call)
            case .withCursors: try handle(message, call.withCursors(of: self))
            }
        } catch {
            call.fail(error)
        }
    }

    /// A call whose requests follow.
    public func open(_ methodIndex: Int, _ call: Call, hasRead: Bool = false) {
        do throws(RequestError) {
            let entrance = try admit(methodIndex, nil, call, hasRead: hasRead)
            guard entrance != .deferred else { return }
            switch services.handlers[methodIndex] {
            case .open(let handle): try handle(entrance == .withCursors ? call.withCursors(of: self) : call)
            case .request: throw unexpected("a stream has the handler of a method with one request")
            }
        } catch {
            call.fail(error)
        }
    }

    /// A request of an open call.
    public func message(_ methodIndex: Int, _ message: UnsafeRawBufferPointer, _ call: Call) {
        guard deferred.contains(call) else { return services[methodIndex].message(message, call) }
        guard !deferred.add(message, to: call) else { return }
        cancelled(call)
        call.fail(RequestError(EtcdError.tooManyRequests))
    }

    /// The client of an open call sends no more requests.
    public func halfClosed(_ methodIndex: Int, _ call: Call) {
        if deferred.contains(call) { deferred.halfClose(call) } else { services[methodIndex].halfClosed(call) }
    }

    /// The client has read what the call has sent.
    public func writable(_ methodIndex: Int, _ call: Call) { services[methodIndex].writable(call) }

    /// The client has cancelled the call or disconnected, or the call is ended to save memory.
    public func cancelled(_ call: Call) {
        if let methodIndex = call.methodIndex {
            services[methodIndex].cancelled(call)
        } else {
            // The connection has ended the call already and no longer knows its method.
            for service in services.all { service.cancelled(call) }
        }
        takeDeferred(call)
        cancelWait(of: call)
        services.kv.costlyWrites.cancelled(call)
        let id = call.requestID
        largeResponses.cancel(call)
        guard case .call(_, _, _, let growth) = pending.remove(id.number) else { return }
        room.inFlight &-= growth
        withdraw(id)
    }

    /// Cancels a request whose result is no longer needed.
    func withdraw(_ id: RequestID) {
        // The request may not have been passed to the replica yet.
        inputs.removeRequest(id)
        enqueue(notice: .cancelled(id))
    }

    package static func decode<Message: ProtobufMessage>(_ bytes: UnsafeRawBufferPointer) throws(RequestError)
        -> Message
    {
        var (message, arrays) = (Message(), ReusedArrays())
        try decode(bytes, into: &message, reusing: &arrays)
        return message
    }

    /// Decodes into an existing message, which must be empty. Its arrays may have capacity, which is reused.
    static func decode(
        _ bytes: UnsafeRawBufferPointer, into message: inout some ProtobufMessage, reusing arrays: inout ReusedArrays
    ) throws(RequestError) {
        var reader = ProtobufReader(bytes, limits: .request)
        arrays.beginRequest()
        swap(&arrays, &reader.arrays)
        defer { swap(&arrays, &reader.arrays) }
        do throws(ProtobufError) {
            try message.merge(from: &reader)
        } catch {
            throw RequestError(error)
        }
    }
}

extension MethodTable.Kind {
    init(_ streaming: AnyMethod.Streaming) {
        switch streaming {
        case .unary: self = .unary
        case .serverStreaming: self = .serverStreaming
        case .bidirectional: self = .clientStreaming
        }
    }
}

extension RequestID {
    /// The ID of a call. Session 0 is the member itself.
    init(session: UInt32, call: CallID) {
        self.init(UInt64(session) << 32 | UInt64(call.number))
    }
}
