package import EtcdAPI
internal import HoldfastAPI
internal import Protobuf
internal import Synchronization

/// Calls of etcd's API with its own messages, for tools that print the responses of members.
extension HoldfastClient {
    /// Sends a read request.
    package func ask<Request, Response>(
        _ method: Method<Request, Response>, _ message: Request
    ) async throws(HoldfastError) -> Response { try await read(method, message) }

    /// Sends a write request, with a request ID if the cluster supports one for this method.
    package func change<Request, Response>(
        _ method: Method<Request, Response>, _ message: Request, id: RequestID? = nil
    ) async throws(HoldfastError) -> Response { try await write(method, message, id: id) }

    /// Sends a write request that grants something, and also returns the fencing token from the response's trailer.
    package func changeWithFence<Request, Response>(
        _ method: Method<Request, Response>, _ message: Request
    ) async throws(HoldfastError) -> (response: Response, fence: String?) {
        let fence = Mutex<String?>(nil)
        let response = try await write(method, message) { response, _ in fence.withLock { $0 = response.fence } }
        return (response, fence.withLock { $0 })
    }

    /// Sends a write request that may be executed twice, so it is retried without a request ID.
    package func changeRepeatably<Request, Response>(
        _ method: Method<Request, Response>, _ message: Request
    ) async throws(HoldfastError) -> Response {
        var request = CallRequest(
            method: method, message: message.encoded(), timeout: configuration.requestTimeout, grants: .current)
        (request.isFenced, request.takesID) = (true, false)
        return try decode(try await send(request))
    }

    /// Sends a write request as a client of etcd does.
    ///
    /// - Parameter isFenced: false for a cluster that cannot be the one of the task's fencing tokens.
    package func changeWithoutID<Request, Response>(
        _ method: Method<Request, Response>, _ message: Request, isFenced: Bool = true
    ) async throws(HoldfastError) -> Response {
        try await write(method, message, grants: isFenced ? nil : FencingContext(), takesID: false)
    }
}

extension HoldfastClient {
    /// Makes a linearizable read that a learner serves too, and so waits until the learner has caught up.
    package func catchUpAtLearner(within timeout: Duration) async throws(HoldfastError) {
        var request = RangeRequest(key: [0])
        request.countOnly = true
        _ = try await read(.kvRange, request, within: timeout, fields: [(LearnerRead.field, "1")])
    }

    /// Downloads a snapshot from one member. The request timeout applies only until the download starts.
    ///
    /// - Parameters:
    ///   - ignoresAlarm: whether a member with a CORRUPT alarm may send it.
    ///   - isRescue: whether a member may send it even if it cannot confirm that its data is current.
    package func downloadSnapshot(
        ignoresAlarm: Bool = false, isRescue: Bool = false, within timeout: Duration? = nil,
        _ receive: ([UInt8]) throws -> Void
    ) async throws {
        let time = try await runtime.awaitRun(within: timeout ?? configuration.requestTimeout)
        var request = CallRequest(method: .snapshot, message: [], timeout: time, grants: .current)
        if ignoresAlarm { request.fields.append(("holdfast-ignore-alarm", "1")) }
        if isRescue { request.fields.append(("holdfast-rescue", "1")) }
        let (ticket, inbox) = runtime.open(request)
        defer { runtime.withdraw(ticket) }
        // etcd reports 0 remaining bytes with the last piece of the database, and again with the hash that follows it.
        var ends = 0
        while ends < 2 {
            let next = try await inbox.next()
            if next.mayResume { runtime.resume(ticket) }
            let response = try SnapshotResponse(decoding: next.message, limits: .response)
            try receive(response.blob)
            if response.remainingBytes == 0 { ends += 1 }
        }
    }
}

extension WatchEvents {
    /// The header of the last response: the member that sent it, and the revision of its store.
    package var header: ResponseHeader? { reader.header }
}
