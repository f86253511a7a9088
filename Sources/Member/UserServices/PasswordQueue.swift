internal import GRPC
internal import HoldfastAPI
internal import Replica
internal import ServiceCore

/// Passwords that wait for the thread that checks them, one at a time. Each takes 50 ms or more.
///
/// The queue is limited, in total and for each connection. Connections take turns, so that one with many passwords delays only itself.
struct PasswordQueue {
    struct Job {
        var id: RequestID
        var session: UInt32
        var task: PasswordTask
        var work: PasswordWork
    }

    /// Limit for all connections. Further passwords fail with ResourceExhausted.
    static let jobsMax = 64
    /// Limit for one connection. Further passwords fail with ResourceExhausted.
    static let jobsPerSessionMax = 8

    private var waiting: [Job] = []
    /// The job in progress.
    private(set) var current: Job?
    private var lastSession: UInt32?

    var count: Int { waiting.count + (current == nil ? 0 : 1) }

    /// Adds a job. Returns an error if there is no room for it.
    mutating func append(_ job: Job) -> RequestError? {
        let own = waiting.count { $0.session == job.session } + (current?.session == job.session ? 1 : 0)
        if own >= Self.jobsPerSessionMax {
            return RequestError(
                .resourceExhausted,
                "holdfast: more than \(Self.jobsPerSessionMax) password checks wait on this connection; retry later",
                .retry)
        }
        if count >= Self.jobsMax {
            return RequestError(
                .resourceExhausted,
                "holdfast: more than \(Self.jobsMax) password checks wait on this member; retry later", .retry)
        }
        waiting.append(job)
        return nil
    }

    /// Starts the next job; nil if one is in progress, or none waits. It prefers the oldest job of another connection
    /// than the last job's.
    mutating func begin() -> Job? {
        guard current == nil, !waiting.isEmpty else { return nil }
        let place = waiting.firstIndex { $0.session != lastSession } ?? 0
        let job = waiting.remove(at: place)
        current = job
        lastSession = job.session
        return job
    }

    /// Ends the job in progress. Returns nil if its call has ended meanwhile.
    mutating func finish() -> Job? {
        defer { current = nil }
        return current.flatMap { $0.id == Self.nobody ? nil : $0 }
    }

    /// The call has ended. If its job is in progress, that continues and still counts, but its result is dropped.
    mutating func cancel(_ id: RequestID) {
        waiting.removeAll { $0.id == id }
        if current?.id == id { current?.id = Self.nobody }
    }

    private static let nobody = RequestID(.max)
}
