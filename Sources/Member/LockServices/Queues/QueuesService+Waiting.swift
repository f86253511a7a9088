internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
internal import ServiceCore

/// The index of the calls of Wait.
struct ItemWaits {
    fileprivate struct Wait {
        let call: Call
        let line: Line.Name
        let reportsOtherKey: Bool
    }

    /// The calls that wait for the same items.
    fileprivate struct Line {
        struct Name: Hashable {
            let queue: [UInt8]
            let scope: StoredQueue.Scope
        }

        /// Oldest first.
        var calls: [RequestID] = []
        /// For each free item that has woken calls: how many it woke last time, and when it wakes the next ones.
        var announced: [[UInt8]: (calls: Int, until: Instant)] = [:]
        var timer: TimerID?
        /// A search that continues in the next turn.
        var paused: StoredQueue.Search?
        /// Whether the line was stirred since that search began, so that it may have passed a free item.
        var needsNewSearch = false
    }

    fileprivate var calls: [RequestID: Wait] = [:]
    fileprivate var lines: [Line.Name: Line] = [:]
    /// The lines that may have a free item, in the order in which that happened.
    fileprivate var stirred: [Line.Name] = []
    fileprivate var isStirred: Set<Line.Name> = []
    /// The revision up to which changes of keys have been checked for free items.
    fileprivate var seen = Revision.zero

    fileprivate mutating func stir(_ name: Line.Name) {
        if lines[name]?.paused != nil { lines[name]?.needsNewSearch = true }
        schedule(name)
    }

    fileprivate mutating func schedule(_ name: Line.Name) {
        if lines[name] != nil, isStirred.insert(name).inserted { stirred.append(name) }
    }
}

/// A free item completes one waiting call at each member. While it stays free, twice as many complete each half second,
/// because many workers may have failed together.
extension QueuesService {
    private static let stall = Duration.milliseconds(500)
    /// The work of one turn: lines that it searches, items that it finds in each, and revisions that it reads.
    private static let (linesMax, endedMax, revisionsMax) = (64, 256, Int64(10_000))

    func wait(_ request: WaitForItemRequest, _ call: Call) throws(RequestError) {
        let queue = try readable(request.queue, ownIDs: request.ownIDs, call)
        let name = ItemWaits.Line.Name(queue: queue.name, scope: queue.scope)
        try member.beginWait(of: call, for: .item, reading: queue.ranges) { [unowned self] in end(call, $0) }
        if waits.calls.isEmpty { waits.seen = member.node.state.revision }
        waits.calls[call.requestID] = ItemWaits.Wait(call: call, line: name, reportsOtherKey: request.reportOtherKey)
        waits.lines[name, default: ItemWaits.Line()].calls.append(call.requestID)
        waits.stir(name)
        member.loop.requestTurn()
    }

    package func endTurn() {
        forgetEndedTakes()
        guard !waits.calls.isEmpty else { return }
        stirChangedQueues()
        guard !waits.stirred.isEmpty else { return }
        let names = Array(waits.stirred.prefix(Self.linesMax))
        waits.stirred.removeFirst(names.count)
        waits.isStirred.subtract(names)
        for name in names { announceItems(in: name) }
        if !waits.stirred.isEmpty { member.loop.requestTurn() }
    }

    private func stirChangedQueues() {
        let (seen, current) = (waits.seen, member.node.state.revision)
        guard seen != current else { return }
        waits.seen = current
        // A snapshot, a restore or a compaction may have replaced the changes.
        let (view, anyKey) = (member.node.state.view, Array("/".utf8))
        guard seen < current, current.number - seen.number <= Self.revisionsMax,
            view.changesFloor(ofKeysLike: anyKey) <= seen
        else {
            for wait in waits.calls.keys.sorted().compactMap({ waits.calls[$0] }) { waits.stir(wait.line) }
            return
        }
        let taken = ".taken".utf8
        for number in seen.number + 1...current.number {
            for key in view.changedKeys(at: Revision(number), ofKeysLike: anyKey) {
                guard let slash = key.lastIndex(of: UInt8(ascii: "/")) else { continue }
                let isMark = key[..<slash].reversed().starts(with: taken.reversed())
                let queue = Array(key[..<(isMark ? slash - taken.count : slash)])
                for scope in StoredQueue.Scope.allCases { waits.stir(.init(queue: queue, scope: scope)) }
            }
        }
    }

    private func announceItems(in name: ItemWaits.Line.Name) {
        guard let line = waits.lines[name] else { return }
        let queue = StoredQueue(name: name.queue, scope: name.scope, view: member.node.state.view)
        let (now, count) = (member.loop.now, min(line.calls.count + line.announced.count, Self.endedMax))
        let search = queue.search(atMost: count, after: line.paused)
        waits.lines[name]?.paused = search.isPaused ? search : nil
        guard !search.isPaused else { return waits.schedule(name) }
        waits.lines[name]?.needsNewSearch = false
        if line.needsNewSearch { waits.schedule(name) }
        var (response, next) = (WaitForItemResponse(), line.calls[...])
        var announced: [[UInt8]: (calls: Int, until: Instant)] = [:]
        response.header = member.header()
        for id in search.free where !next.isEmpty {
            announced[id] = line.announced[id]
            guard announced[id].map({ $0.until <= now }) ?? true else { continue }
            let calls = min(announced[id].map { 2 * $0.calls } ?? 1, next.count, Self.endedMax)
            announced[id] = (calls, now + Self.stall)
            for call in next.prefix(calls) { forget(call)?.call.respond(response.encoded()) }
            next = next.dropFirst(calls)
        }
        if let key = search.otherKey ?? queue.keyBesideItems {
            response.otherKey = key
            for id in next where waits.calls[id]?.reportsOtherKey == true {
                forget(id)?.call.respond(response.encoded())
            }
        }
        guard waits.lines[name] != nil else { return }
        if let timer = line.timer { member.loop.cancel(timer) }
        waits.lines[name]?.announced = announced
        let timer = announced.values.map(\.until).min().map { due in
            member.loop.schedule(at: due) { [unowned self] in
                waits.stir(name)
                member.loop.requestTurn()
            }
        }
        waits.lines[name]?.timer = timer
    }

    @discardableResult
    private func forget(_ id: RequestID) -> ItemWaits.Wait? {
        guard let wait = waits.calls.removeValue(forKey: id) else { return nil }
        member.endWait(of: wait.call)
        if let place = waits.lines[wait.line]?.calls.firstIndex(of: id) {
            waits.lines[wait.line]?.calls.remove(at: place)
        }
        if waits.lines[wait.line]?.calls.isEmpty == true, let timer = waits.lines.removeValue(forKey: wait.line)?.timer
        {
            member.loop.cancel(timer)
        }
        if waits.calls.isEmpty { (waits.stirred, waits.isStirred) = ([], []) }
        return wait
    }

    private func end(_ call: Call, _ reason: WaitEnd) {
        forget(call.requestID)
        switch reason {
        case .cancelled: break
        case .cleared(let error), .unable(let error): call.fail(error)
        case .forbidden:
            // Respond without an error: the user may still have permission for a part of the queue, which the next call
            // finds out.
            var response = WaitForItemResponse()
            response.header = member.header()
            call.respond(response.encoded())
        }
    }
}
