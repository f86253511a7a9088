internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
internal import ServerConfiguration

/// etcdserverpb.KV.
package final class KVService: Service {
    private unowned let member: ServiceHost
    let costlyWrites: CostlyWrites
    private var longReads: [LongRead] = []
    /// The next write is decoded into these, and needs no allocation.
    private var arrays = ReusedArrays(bytesMax: Request.sharedCommandBytesMax)
    private var lists = (request: TxnRequest(), transaction: Transaction())

    /// A range or a transaction that is too long for one turn and continues in the next ones.
    private struct LongRead {
        var call: Call
        /// Visits up to so many more keys. Returns true once it has responded.
        var advance: (_ keysMax: Int) throws(RequestError) -> Bool
    }

    /// How many keys a read visits in one turn before other requests are served.
    private static let sliceKeys = 4_096
    /// How many long reads continue in one turn.
    private static let readsPerTurnMax = 4

    package init(_ member: ServiceHost) { (self.member, costlyWrites) = (member, CostlyWrites(member)) }

    package var routes: [Route] {
        [
            .encoded(
                .kvRange, { [self] message, call throws(RequestError) in try range(ServiceHost.decode(message), call) }),
            Route(.kvRangeStream, rangeStream), .encoded(.kvPut, put),
            .encoded(.kvDeleteRange, deleteRange),
            .encoded(.kvTxn, transaction), Route(.kvCompact, compact),
        ]
    }

    package func cancelled(_ call: Call) { longReads.removeAll { $0.call == call } }

    // MARK: Writes

    private func put(_ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        var request = PutRequest()
        let member = member
        try ServiceHost.decode(message, into: &request, reusing: &arrays)
        let operation = PutOperation(request)
        try member.checked { () throws(StoreError) in try operation.validate(member.storeLimits, by: .client) }
        try member.write(.put(operation), call)
    }

    private func deleteRange(_ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        var request = DeleteRangeRequest()
        let member = member
        try ServiceHost.decode(message, into: &request, reusing: &arrays)
        let operation = DeleteRangeOperation(request)
        try member.checked { () throws(StoreError) in try operation.validate(by: .client) }
        try member.write(.deleteRange(operation), call)
    }

    private func compact(_ request: CompactionRequest, _ call: Call) throws(RequestError) {
        let compaction = Compaction(revision: Revision(request.revision), physical: request.physical)
        guard compaction.physical else { return try member.write(.compact(compaction), call) }
        try member.write(.compact(compaction), call) { [unowned self] outcome throws(RequestError) in
            try member.services.erasure.respond(toCompaction: outcome, call)
        }
    }

    // MARK: Transactions

    private func transaction(_ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        let member = member
        guard message.count <= Request.sharedCommandBytesMax else {
            return try execute(member.accepted(ServiceHost.decode(message), of: call), call)
        }
        var (request, transaction) = (TxnRequest(), Transaction())
        swap(&request, &lists.request)
        swap(&transaction, &lists.transaction)
        defer {
            request.compares.removeAllForReuse()
            request.success.removeAllForReuse()
            request.failure.removeAllForReuse()
            transaction.removeAllForReuse()
            lists = (request, transaction)
        }
        try ServiceHost.decode(message, into: &request, reusing: &arrays)
        try transaction.append(request)
        try member.check(transaction, of: call)
        guard transaction.isReadOnly else { return try member.write(.transaction(transaction), call) }
        // A transaction that only reads is kept while it waits, so it gets arrays of its own size.
        try execute(Transaction(ServiceHost.decode(message)), call)
    }

    private func execute(_ transaction: Transaction, _ call: Call) throws(RequestError) {
        guard transaction.isReadOnly else { return try member.write(.transaction(transaction), call) }
        try member.holdMemory(for: transaction, of: call)
        // A transaction that only reads has no log entry that would check the fencing tokens.
        let fences = try member.fences(of: call)
        if transaction.isSerializable, fences.isEmpty { return try respond(transaction, call) }
        member.read(call) { [unowned self] () throws(RequestError) in
            try member.check(fences, of: call)
            try respond(transaction, call)
        }
    }

    /// Responds to a transaction that only reads.
    private func respond(_ transaction: Transaction, _ call: Call) throws(RequestError) {
        if call.hasUnreadResponses {
            return call.whenResponsesAreRead { [unowned self] () throws(RequestError) in
                try respond(transaction, call)
            }
        }
        member.metrics.readTransactions &+= 1
        try member.requireReadable(transaction, call)
        let view = member.node.state.view
        var read = TransactionRead(transaction, on: view)
        guard try !advance(&read, keysMax: member.slice(Self.sliceKeys), at: view.revision, call) else { return }
        continueLater(read, at: view.revision, call)
    }

    private func continueLater(_ read: TransactionRead, at revision: Revision, _ call: Call) {
        var read = read
        continueLater(call) { [unowned self] keysMax throws(RequestError) in
            try advance(&read, keysMax: keysMax, at: revision, call)
        }
    }

    /// Returns true once it has responded.
    private func advance(
        _ read: inout TransactionRead, keysMax: Int, at revision: Revision, _ call: Call
    ) throws(RequestError) -> Bool {
        let result: TransactionResult?
        do throws(StoreError) { result = try read.advance(keysMax: keysMax) } catch { throw RequestError(error) }
        if let result { respond(result, revision, call) }
        return result != nil
    }

    private func respond(_ result: TransactionResult, _ revision: Revision, _ call: Call) {
        let (whole, header) = (CommandResult.transaction(result), member.header(revision))
        if !member.isSmall(whole.readSize, for: call), let parts = ResponseParts(whole, header) {
            return member.largeResponses.add(parts, for: call)
        }
        call.respond(EtcdResponse.transaction(result, header))
    }

    // MARK: Ranges

    private func range(_ request: RangeRequest, _ call: Call) throws(RequestError) {
        let query = try RangeQuery(request)
        try member.checked { () throws(StoreError) in try query.validate() }
        if query.serializable {
            try respond(query, call)
        } else if member.isLearner, call.number(of: Array(LearnerRead.field.utf8)) != 1 {
            throw RequestError(.notSupportedForLearner)
        } else {
            member.read(call) { [unowned self] () throws(RequestError) in try respond(query, call) }
        }
    }

    private func respond(_ query: RangeQuery, _ call: Call) throws(RequestError) {
        let member = member
        if call.hasUnreadResponses {
            return call.whenResponsesAreRead { [unowned self] () throws(RequestError) in try respond(query, call) }
        }
        member.metrics.ranges &+= 1
        try member.requireReadable(query.range, call)
        if query.isLookup { return respond(member.node.state.view.lookUp(query), nil, call) }
        let view = member.node.state.view
        var cursor: RangeCursor
        do throws(StoreError) {
            cursor = try RangeCursor(query, on: view, keyBytesKept: FoundKeys.keyBytesKept)
        } catch {
            throw RequestError(error)
        }
        if let result = cursor.advance(keysMax: member.slice(Self.sliceKeys)) {
            respond(result, view.revision, call)
        } else {
            continueLater(cursor, at: view.revision, call)
        }
    }

    private func continueLater(_ cursor: RangeCursor, at revision: Revision, _ call: Call) {
        var cursor = cursor
        continueLater(call) { [unowned self] keysMax throws(RequestError) in
            guard let result = cursor.advance(keysMax: keysMax) else { return false }
            respond(result, revision, call)
            return true
        }
    }

    private func continueLater(_ call: Call, _ advance: @escaping (Int) throws(RequestError) -> Bool) {
        longReads.append(LongRead(call: call, advance: advance))
        call.reservation(for: .requests).bytes += FoundKeys.keyBytesKept
        member.loop.requestTurn()
    }

    /// `revision` is nil for the current one.
    private func respond(_ result: RangeResult, _ revision: Revision?, _ call: Call) {
        let member = member
        var read = ReadSize()
        read.add(result.found)
        guard member.isSmall(read, for: call) else {
            return member.largeResponses.add(ResponseParts(result, member.header(revision)), for: call)
        }
        var bytes = member.buffers.response.takeForReuse()
        bytes.reserveCapacity(64 + read.bytes + 32 * read.keys)
        EtcdResponse.encode(result, member.header(revision), to: &bytes)
        call.respond(bytes)
        member.buffers.response = bytes.keptForReuse
    }

    /// Reads another slice of the first long reads, and moves them to the end of the queue.
    package func endTurn() {
        costlyWrites.endTurn()
        guard !longReads.isEmpty else { return }
        let turn = Array(longReads.prefix(Self.readsPerTurnMax))
        longReads.removeFirst(turn.count)
        for read in turn {
            do throws(RequestError) {
                if try !read.advance(member.slice(Self.sliceKeys)) { longReads.append(read) }
            } catch {
                read.call.fail(error)
            }
        }
        if !longReads.isEmpty { member.loop.requestTurn() }
    }

    /// Ends the long reads if memory is critical. Each keeps its view of the store in memory, including what
    /// compactions have deleted since.
    package func everySecond() {
        guard member.memory.isCritical else { return }
        let ended = longReads
        longReads = []
        for read in ended { read.call.fail(.cannotKeepState) }
    }

    private func rangeStream(_ request: RangeRequest, _ call: Call) throws(RequestError) {
        let query = try RangeQuery(request)
        try member.checked { () throws(StoreError) in try query.validate() }
        if !query.isInKeyOrder || query.target != .key { throw RequestError(.rangeStreamSortOrder) }
        if query.hasFilters { throw RequestError(.rangeStreamRevisionFilter) }
        if query.serializable {
            try stream(query, call)
        } else {
            member.read(call) { [unowned self] () throws(RequestError) in try stream(query, call) }
        }
    }

    private func requireStreamable(_ range: KeyRange, _ call: Call) throws(RequestError) {
        try member.requireReadable(range, call)
    }

    private func stream(_ query: RangeQuery, _ call: Call) throws(RequestError) {
        try requireStreamable(query.range, call)
        let view = member.node.state.view
        member.metrics.ranges &+= 1
        do throws(StoreError) {
            let streaming = try RangeStreaming(
                query, on: view, header: member.header(view.revision), chunkBytes: member.settings.requestBytesMax)
            call.stream(streaming)
        } catch {
            throw RequestError(error)
        }
    }
}

/// A range that is sent in chunks, all of one revision. Only the last chunk has header, more and count.
/// It also has the last key, because a client may stop reading when its page is full.
struct RangeStreaming: ResponseStream {
    /// Keys in the first chunk. The number is doubled while chunks are small, and halved when they are large.
    private static let firstKeys = 10
    /// Maximum number of keys that one step reads before other requests are served.
    private static let keysMax = 16_384

    private var cursor: RangeCursor
    private let header: ResponseHeader
    private let chunkBytes: Int
    private var keys = firstKeys
    /// The last key so far, which waits for the next chunk.
    private var held: [MVCC.KeyValue] = []
    private(set) var isFinished = false
    var keepsState: Bool { true }

    /// `chunkBytes` is the approximate size to which chunks grow.
    init(_ query: RangeQuery, on view: StoreView, header: ResponseHeader, chunkBytes: Int) throws(StoreError) {
        cursor = try RangeCursor(query, on: view)
        self.header = header
        self.chunkBytes = chunkBytes
    }

    /// The next encoded `RangeStreamResponse`; nil if this step had nothing to send and another is needed,
    /// for example while keys of an earlier revision are counted.
    mutating func next() -> [UInt8]? {
        if let result = cursor.advance(keysMax: keys, bytesMax: 2 * chunkBytes) {
            isFinished = true
            var bytes: [UInt8] = []
            let whole = RangeResult(keyValues: held + result.keyValues, more: result.more, count: result.count)
            bytes.appendMessage(1) { EtcdResponse.encode(whole, header, to: &$0) }
            return bytes
        }
        var keyValues = held + cursor.takeKeyValues()
        held = keyValues.popLast().map { [$0] } ?? []
        guard !keyValues.isEmpty else {
            keys = min(Self.keysMax, keys * 2)
            return nil
        }
        var bytes: [UInt8] = []
        bytes.appendMessage(1) { inner in
            for keyValue in keyValues { EtcdResponse.encodeElement(keyValue, to: &inner) }
        }
        if bytes.count < chunkBytes / 2 {
            keys = min(Self.keysMax, keys * 2)
        } else if bytes.count > 2 * chunkBytes {
            keys = max(1, keys / 2)
        }
        return bytes
    }
}
