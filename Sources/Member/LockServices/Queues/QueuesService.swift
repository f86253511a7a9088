internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import Protobuf
internal import Replica
package import ServiceCore

/// holdfast.v1.Queues. A queue is ordinary keys, which producers write themselves.
///
/// So each write is a plain transaction that ``StoredQueue`` prepares, and permissions, quotas, alarms and the audit
/// log treat it like any other. A retry may be prepared differently, and gets the first result. So a response is derived from
/// that result, never from the transaction.
package final class QueuesService: Service {
    unowned let member: ServiceHost
    var waits = ItemWaits()

    private static let failedItemsMax = 1_000
    /// The maximum number of extra writes that one call makes before its own.
    private static let stepsMax = 2 * QueueLayout.attemptsTakenBackMax

    /// The takes of this member that wait for the log, by queue.
    private var takes: [[UInt8]: Set<RequestID>] = [:]

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.queuesTake, take), Route(.queuesFinish, finish), Route(.queuesRetry, retry),
            Route(.queuesClean, clean),
            Route(.queuesWait) { [self] request, call throws(RequestError) in
                member.read(call) { [unowned self] () throws(RequestError) in try wait(request, call) }
            },
            member.listing(.queuesStatus) { [self] request, call throws(RequestError) in
                var status = try readable(request.queue, ownIDs: request.ownIDs, call).status(from: request.from)
                status.header = member.header()
                return status
            },
            member.listing(.queuesFailed) { [self] request, call throws(RequestError) in
                let limit = min(request.limit == 0 ? .max : Int(clamping: request.limit), Self.failedItemsMax)
                var page = try readable(request.queue, ownIDs: request.ownIDs, call)
                    .failedItems(from: request.from, limit: limit)
                page.header = member.header()
                return page
            },
        ]
    }

    // MARK: Requests

    private func stored(_ name: [UInt8]) -> StoredQueue { StoredQueue(name: name, view: member.node.state.view) }

    /// Checks the name and the ID.
    private func check(_ name: [UInt8], id: [UInt8] = []) throws(RequestError) {
        let folder = name + "/".utf8
        guard name.count + id.count < QueueLayout.keyBytesMax, QueueLayout.reservedSuffix(in: name) == nil,
            !SystemKeyspace.contains(folder), !folder.starts(with: FeedPosition.prefix),
            !folder.starts(with: "holdfast/relays/".utf8), !id.contains(UInt8(ascii: "/"))
        else {
            throw RequestError(
                .invalidArgument,
                "holdfast: QUEUE/ID has at most \(QueueLayout.keyBytesMax) bytes, and is no key of a registry, a feed or a relay. No part of QUEUE ends with .taken, .attempts or .failed, and ID has no slash"
            )
        }
    }

    private func check(mark: [UInt8]) throws(RequestError) {
        guard QueueLayout.markBytes.contains(mark.count) else {
            throw RequestError(.invalidArgument, "holdfast: mark must have 16 to 96 bytes")
        }
    }

    /// The queue as far as the caller may read it.
    func readable(_ name: [UInt8], ownIDs: Bool, _ call: Call) throws(RequestError) -> StoredQueue {
        try check(name)
        var queue = stored(name)
        if ownIDs {
            queue.scope = .ownIDs
        } else if (try? member.requireReadable(.prefix(queue.key(.items)), call)) == nil {
            queue.scope = .newIDs
        }
        for range in queue.ranges { try member.requireReadable(range, call) }
        return queue
    }

    private static func newID() -> [UInt8] { QueueLayout.id(at: Clocks.realtime(), SystemRandom.seed()) }

    // MARK: Take

    private func take(_ request: TakeItemRequest, _ call: Call) throws(RequestError) {
        try check(mark: request.mark)
        guard request.lease != 0 else {
            throw RequestError(
                .invalidArgument, "holdfast: lease is required: grant one with LeaseGrant and keep it alive")
        }
        member.list(call) { [unowned self] () throws(RequestError) in try take(request, call, steps: 0) }
    }

    /// Proposes an entry even without a free item, because an earlier attempt with the same request ID may be in
    /// flight.
    ///
    /// - Parameter paused: the search so far, if many keys that are no items come first.
    private func take(_ request: TakeItemRequest, _ call: Call, steps: Int, after paused: StoredQueue.Search? = nil)
        throws(RequestError)
    {
        let queue = try readable(request.queue, ownIDs: request.ownIDs, call)
        guard !member.isRetry(call) else { return try take([], from: queue, request, call, otherKey: nil) }
        // Skip the items that takes in flight will get.
        let skipped = min(max((takes[queue.name]?.count ?? 0) - QueueLayout.candidatesMax + 1, 0), 256)
        let search = queue.search(atMost: skipped + QueueLayout.candidatesMax, after: paused)
        guard !search.isPaused else {
            // Other calls are served during the read.
            return member.list(call) { [unowned self] () throws(RequestError) in
                try take(request, call, steps: steps, after: search)
            }
        }
        if steps == 0, case let leftovers = queue.leftoverCounts(before: search.free.first), !leftovers.isEmpty {
            return try step(queue.removing(leftovers), call) { [unowned self] _ throws(RequestError) in
                try take(request, call, steps: 1)
            }
        }
        let candidates = search.free.suffix(QueueLayout.candidatesMax)
        if let id = candidates.first, queue.hasRecordsOfEarlierItem(id), steps < Self.stepsMax {
            let advice = " (an item has the ID of a failed item: retry or discard that one)"
            return try step(queue.removingRecordsOfEarlierItem(id, newID: Self.newID()), call, advice: advice) {
                [unowned self] _ throws(RequestError) in try take(request, call, steps: steps + 1)
            }
        }
        let ids = Array(candidates.prefix { !queue.hasRecordsOfEarlierItem($0) })
        try take(ids, from: queue, request, call, otherKey: search.otherKey ?? queue.keyBesideItems)
    }

    private func take(
        _ candidates: [[UInt8]], from queue: StoredQueue, _ request: TakeItemRequest, _ call: Call, otherKey: [UInt8]?
    ) throws(RequestError) {
        let transaction = queue.taking(candidates, mark: request.mark, lease: LeaseID(request.lease))
        try member.write(.transaction(transaction), requested: request, call) {
            [unowned self, scope = queue.scope] outcome throws(RequestError) in
            _ = try outcome.success()
            try respond(to: request, call, after: outcome, in: scope, otherKey: otherKey ?? [])
        }
        takes[queue.name, default: []].insert(call.requestID)
    }

    /// Responds with the item that the take has marked, as it was then.
    private func respond(
        to request: TakeItemRequest, _ call: Call, after outcome: Outcome, in scope: StoredQueue.Scope,
        otherKey: [UInt8]
    ) throws(RequestError) {
        var (queue, response) = (stored(request.queue), TakeItemResponse())
        let revision = outcome.revision
        queue.scope = scope
        response.header = member.header(revision)
        // If this search pauses, the worker calls Wait, which completes it.
        response.more = !queue.search(atMost: 1).free.isEmpty
        response.otherKey = otherKey
        guard let id = queue.id(markedWith: request.mark, by: LeaseID(request.lease), member.node.state.leases),
            queue.header(.taken, id)?.modified == revision
        else { return call.respond(response.encoded(), again: outcome.replay) }
        guard let item = queue.version(.items, id, at: revision) else {
            // The key's present value is a new item, which this attempt could not remove. So another take gets it.
            response.more = true
            let attempt = StoredQueue.Attempt(id: id, mark: request.mark, token: revision)
            return try step(queue.releasing(attempt), call) { [response] _ in
                call.respond(response.encoded(), again: outcome.replay)
            }
        }
        (response.id, response.value, response.token) = (id, item.value, revision.number)
        response.attempt = UInt64(clamping: queue.version(.attempts, id, at: revision)?.version ?? 1)
        response.fence = ConditionsText.text("item", item.key, token: revision.number)
        call.respond(response.encoded(), again: outcome.replay)
    }

    /// Removes the takes that have ended. They end in many ways, so this checks which ones are still pending.
    func forgetEndedTakes() {
        guard !takes.isEmpty else { return }
        takes = takes.mapValues { $0.filter { member.pending[$0.number] != nil } }.filter { !$0.value.isEmpty }
    }

    // MARK: Finish

    private func finish(_ request: FinishItemRequest, _ call: Call) throws(RequestError) {
        try check(mark: request.mark)
        let writes = try member.attachedTransaction(request.transaction)
        guard FinishItemRequest.Action.definedNumbers.contains(request.action.rawValue),
            request.token > 0 || (request.action == .release && request.lease != 0),
            writes.map({ request.action == .complete && $0.comparisons.isEmpty && $0.failure.isEmpty }) ?? true
        else {
            throw RequestError(
                .invalidArgument,
                "holdfast: give an action, and the id and token of the attempt. Only COMPLETE takes a transaction, without comparisons and without a second branch"
            )
        }
        // Completing or releasing an item needs no linearizable read at a member that has applied the take.
        guard request.token > 0, member.node.state.revision.number >= request.token, request.action != .giveBack,
            request.action != .fail
        else {
            return member.read(call) { [unowned self] () throws(RequestError) in
                try finish(request, writing: writes?.success ?? [], call)
            }
        }
        try finish(request, writing: writes?.success ?? [], call)
    }

    private func finish(_ request: FinishItemRequest, writing writes: [MVCC.Operation], _ call: Call)
        throws(RequestError)
    {
        try check(request.queue, id: request.id)
        let queue = stored(request.queue)
        let found =
            request.token > 0
            ? nil : queue.id(markedWith: request.mark, by: LeaseID(request.lease), member.node.state.leases)
        let attempt = StoredQueue.Attempt(id: found ?? request.id, mark: request.mark, token: Revision(request.token))
        switch request.action {
        case .complete: try write(queue.completing(attempt, with: writes), request, call)
        case .fail: try fail(attempt, request, call, isMoved: true, reasonBytes: QueueLayout.reasonBytesMax)
        case .giveBack: try giveBack(attempt, request, call, steps: 0)
        default: try write(queue.releasing(attempt, until: LeaseID(request.delayLease)), request, call)
        }
    }

    private func giveBack(_ attempt: StoredQueue.Attempt, _ request: FinishItemRequest, _ call: Call, steps: Int)
        throws(RequestError)
    {
        let queue = stored(request.queue)
        guard (1...QueueLayout.attemptsTakenBackMax).contains(Int(clamping: request.attempt)), steps < Self.stepsMax
        else { return try write(queue.releasing(attempt), request, call) }
        let (transaction, isLast) = queue.givingBack(attempt, leaving: Int64(request.attempt) - 1)
        guard !isLast else { return try write(transaction, request, call) }
        try step(transaction, call) { [unowned self] _ throws(RequestError) in
            try giveBack(attempt, request, call, steps: steps + 1)
        }
    }

    /// Records a failure. An item that is too large to be moved fails in place, and with a full store or quota the
    /// reason is shortened.
    private func fail(
        _ attempt: StoredQueue.Attempt, _ request: FinishItemRequest, _ call: Call, isMoved: Bool, reasonBytes: Int
    ) throws(RequestError) {
        let reason = Array(request.reason.prefix(reasonBytes))
        let tryLess = { [unowned self] (error: RequestError) throws(RequestError) in
            if error.errorClass == .tooLarge, isMoved {
                return try fail(attempt, request, call, isMoved: false, reasonBytes: reasonBytes)
            }
            guard [.noSpace, .quota].contains(error.errorClass), reason.count > QueueLayout.reasonBytesBeyondLimits
            else { throw error }
            try fail(attempt, request, call, isMoved: isMoved, reasonBytes: QueueLayout.reasonBytesBeyondLimits)
        }
        let transaction = stored(request.queue).failing(attempt, reason: reason, isMoved: isMoved)
        do throws(RequestError) {
            try member.write(.transaction(transaction), requested: request, call) {
                [unowned self] outcome throws(RequestError) in
                do throws(RequestError) { try respond(outcome, call) } catch { try tryLess(error) }
            }
        } catch {
            try tryLess(error)
        }
    }

    // MARK: Retry

    private func retry(_ request: RetryItemRequest, _ call: Call) throws(RequestError) {
        member.read(call) { [unowned self] () throws(RequestError) in
            try check(request.queue, id: request.id)
            try member.write(.transaction(removal(request)), requested: request, call) {
                [unowned self] outcome throws(RequestError) in
                try conclude(request, Self.hasSucceeded(try outcome.success()), outcome, call, steps: 0)
            }
        }
    }

    private func clean(_ request: CleanQueueRequest, _ call: Call) {
        member.read(call) { [unowned self] () throws(RequestError) in try removeLeftovers(request, call, from: []) }
    }

    /// Reads and deletes one page at a time. The last page is the call's own write.
    private func removeLeftovers(_ request: CleanQueueRequest, _ call: Call, from start: [UInt8]) throws(RequestError) {
        let queue = try readable(request.queue, ownIDs: request.ownIDs, call)
        let page = queue.leftovers(from: start, withMarks: request.marks)
        guard let next = page.next else {
            return try member.write(.transaction(queue.removing(page.found)), requested: request, call) {
                [unowned self] outcome throws(RequestError) in try respond(outcome, call)
            }
        }
        let proceed: () throws(RequestError) -> Void = { [unowned self] () throws(RequestError) in
            try removeLeftovers(request, call, from: next)
        }
        guard !page.found.isEmpty else { return member.read(call, proceed) }
        try step(queue.removing(page.found), call) { _ throws(RequestError) in try proceed() }
    }

    private func removal(_ request: RetryItemRequest) -> Transaction {
        stored(request.queue).removingFailure(
            request.id, at: Revision(request.revision), discards: request.discard, newID: Self.newID())
    }

    /// Tries again if the failed item is still there: the first try fails if a producer has written the same ID
    /// meanwhile.
    private func conclude(_ request: RetryItemRequest, _ succeeded: Bool, _ first: Outcome, _ call: Call, steps: Int)
        throws(RequestError)
    {
        guard !succeeded, steps < Self.stepsMax,
            stored(request.queue).folder(ofFailure: request.id, at: Revision(request.revision)) != nil
        else { return respond(first, succeeded: succeeded, call) }
        try step(removal(request), call) { [unowned self] succeeded throws(RequestError) in
            try conclude(request, succeeded, first, call, steps: steps + 1)
        }
    }

    // MARK: Writes

    private func write(_ transaction: Transaction, _ request: FinishItemRequest, _ call: Call) throws(RequestError) {
        try member.checked { () throws(StoreError) in try transaction.validate(.replicated, by: .client) }
        try member.write(.transaction(transaction), requested: request, call) {
            [unowned self] outcome throws(RequestError) in try respond(outcome, call)
        }
    }

    private func respond(_ outcome: Outcome, _ call: Call) throws(RequestError) {
        respond(outcome, succeeded: Self.hasSucceeded(try outcome.success()), call)
    }

    private func respond(_ outcome: Outcome, succeeded: Bool, _ call: Call) {
        var response = ChangeItemResponse()
        (response.header, response.succeeded) = (member.header(outcome.revision), succeeded)
        call.respond(response.encoded(), again: outcome.replay)
    }

    private static func hasSucceeded(_ result: CommandResult) -> Bool {
        if case .transaction(let result) = result { result.succeeded } else { false }
    }

    /// An extra write in addition to the call's own. It has the user and the fencing tokens of the call, but not its
    /// request ID.
    ///
    /// - Parameter advice: is added to the message of its error.
    private func step(
        _ transaction: Transaction, _ call: Call, advice: String = "",
        then next: @escaping (_ succeeded: Bool) throws(RequestError) -> Void
    ) throws(RequestError) {
        var envelope = CommandEnvelope(.transaction(transaction))
        envelope.conditions.fences = try member.fences(of: call)
        try member.attribute(&envelope, to: call)
        let completion = PendingRequest.Completion.write { outcome in
            // Catch errors here, because a thrown error would count as the result of the request ID.
            do throws(RequestError) { try next(Self.hasSucceeded(try outcome.success())) } catch {
                var error = error
                if error.errorClass == .quota { error.message += advice }
                call.fail(error)
            }
        }
        try member.propose(envelope.nested, call, completion)
    }
}
