internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import Protobuf
internal import Reactor
internal import Replica

/// holdfast.v1.Batches: passes each call of a batch to its service, as a call of a ``BatchConnection``.
package final class BatchService: Service {
    /// The index in ``AnyMethod/all`` of each method of a batch.
    private static let methodIndexes = BatchCall.Method.all.compactMap(AnyMethod.all.firstIndex)
    /// HTTP/2 stream IDs are lower, so these numbers differ from those of all other calls of a connection.
    private static let firstCallNumber: UInt32 = 1 << 31

    unowned let member: ServiceHost
    private var open: [RequestID: BatchConnection] = [:]
    /// The batches that have results to send at the end of this turn.
    private var due: [BatchConnection] = []
    /// Cancelled batches. Their calls end over several turns, so that a client that abandons many does not delay
    /// others.
    private var cancelledBatches: ArraySlice<BatchConnection> = []
    private var nextCallNumber = firstCallNumber

    package init(_ member: ServiceHost) { self.member = member }

    var count: Int { open.count }

    package var routes: [Route] { [.encoded(.batchesSend, send)] }

    private func send(_ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        let calls = try Self.calls(in: message)
        guard !calls.isEmpty else { return call.finish() }
        if nextCallNumber >= .max - UInt32(calls.count) { nextCallNumber = Self.firstCallNumber }
        var parts = calls.map { BatchConnection.Part(method: Self.methodIndexes[Int($0.method.rawValue) - 1], $0) }
        // Parsing the fencing tokens also limits their number, which matters because each call gets a copy.
        if try !member.fences(of: call).isEmpty {
            let shared = call.fences
            for place in parts.indices { parts[place].add(shared: shared) }
        }
        let (batch, member) = (BatchConnection(call, parts, from: nextCallNumber, of: self), member)
        nextCallNumber += UInt32(calls.count)
        open[call.requestID] = batch
        for place in calls.indices {
            call.countBegin(ofPart: parts[place].method)
            member.request(parts[place].method, calls[place].message, batch.call(at: place))
        }
    }

    private static func calls(in message: UnsafeRawBufferPointer) throws(RequestError) -> [BatchCall.Borrowed] {
        var calls: [BatchCall.Borrowed] = []
        calls.reserveCapacity(min(BatchRequest.callsMax, message.count / 64))
        do throws(ProtobufError) {
            try message.forEachBatchElement { element throws(ProtobufError) in
                if calls.count <= BatchRequest.callsMax { calls.append(try BatchCall.Borrowed(element)) }
            }
        } catch {
            throw RequestError(error)
        }
        guard calls.count <= BatchRequest.callsMax else {
            throw RequestError(.invalidArgument, "holdfast: a batch has at most \(BatchRequest.callsMax) calls", .split)
        }
        guard calls.allSatisfy({ methodIndexes.indices.contains(Int($0.method.rawValue) - 1) }) else {
            throw RequestError(.unimplemented, "holdfast: a call of the batch has an unknown method")
        }
        return calls
    }

    package func cancelled(_ call: Call) { if !open.isEmpty { open[call.requestID]?.cancel() } }

    package func writable(_ call: Call) { open[call.requestID]?.isWritable() }

    func hasResults(_ batch: BatchConnection) { due.append(batch) }

    func wasCancelled(_ batch: BatchConnection) {
        cancelledBatches.append(batch)
        member.loop.requestTurn()
    }

    package func endTurn() {
        guard !cancelledBatches.isEmpty else { return }
        var calls = 0
        while calls < BatchRequest.callsMax, let batch = cancelledBatches.popFirst() {
            calls += batch.openCount
            batch.cancelCalls()
        }
        if cancelledBatches.isEmpty { cancelledBatches = [] } else { member.loop.requestTurn() }
    }

    func hasEnded(_ call: Call) { open[call.requestID] = nil }

    /// Call this in each turn, after everything that may respond to a call.
    func sendResults() {
        guard !due.isEmpty else { return }
        var batches: [BatchConnection] = []
        swap(&batches, &due)
        for batch in batches { batch.sendResults() }
    }
}
