internal import JSONAPI
internal import Reactor

/// What all JSON calls of a member share.
final class JSONAPIServices {
    let routes = JSONRoutes()
    let transcoder = JSONTranscoder()
    let calls = JSONCalls()
    private var thread: WorkerThread?

    /// The thread that converts large responses; nil if the system has no more threads.
    func thread(for loop: EventLoop) -> WorkerThread? {
        if thread == nil { thread = try? WorkerThread(name: "json", for: loop) }
        return thread
    }

    func stop() { thread?.stop() }
}

/// Counts the open calls of JSON clients, and queues further ones.
///
/// As in etcd, whose gateway is one client of its member,
/// `--max-concurrent-streams` limits the calls of all JSON clients together. Further ones wait in a queue.
final class JSONCalls {
    private var openCount = 0
    private var waiting: [UInt64: JSONLink] = [:]
    private var nextTicket: UInt64 = 0
    private var firstTicket: UInt64 = 0

    /// Begins a call, or returns the ticket with which its link waits. A limit of 0 means no limit.
    func begin(_ link: JSONLink, limit: Int) -> Ticket {
        guard limit > 0, openCount >= limit else {
            openCount += 1
            return .open
        }
        waiting[nextTicket] = link
        defer { nextTicket += 1 }
        return .waiting(nextTicket)
    }

    enum Ticket: Hashable {
        case open
        case waiting(UInt64)
    }

    /// A call has ended. Returns the link whose call begins next.
    func end() -> JSONLink? {
        openCount -= 1
        while firstTicket < nextTicket {
            defer { firstTicket += 1 }
            guard let link = waiting.removeValue(forKey: firstTicket) else { continue }
            openCount += 1
            return link
        }
        return nil
    }

    /// Removes a link from the queue, because its client has disconnected or its deadline has passed.
    func leave(_ ticket: UInt64) { waiting[ticket] = nil }
}
