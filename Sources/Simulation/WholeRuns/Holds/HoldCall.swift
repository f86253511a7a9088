internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// One call that takes locks or campaigns in an election. It compares the start of the body, its end and the call's
/// result with the model.
final class HoldCall: Sendable {
    /// One finished run of the body.
    struct Run: Sendable {
        let held: [Held]
        let result: Result<Int, any Error>
        let wasCancelled: Bool
        /// Whether the library reported the loss of this call's resources, or of an enclosing call's, to the body.
        let wasLost: Bool
        /// The remaining time of the program's session.
        let timeLeft: Duration
        let pauses: Int
        /// The time from the start of the call to the start of the body.
        let waited: Duration
        /// The value that the body has attached to the release, for the key ``HoldCall/resultKey``.
        let written: Value?
    }

    /// What the requests before and after a wait may add to its limit.
    private static let latenessMax = Duration.seconds(1)

    static let resultKey = "holds/result"

    let request: HoldRequest
    let outer: [Held]
    let program: HoldProgram
    let start: ObservedClient.Start
    /// The last run of the body. Only a campaign runs its body more than once.
    let lastRun = Guarded(Run?.none)

    var observed: ObservedClient { program.observed }
    var session: Session { program.session }
    var lockDelay: Duration { request.ownSession?.lockDelay ?? session.lockDelay }
    var elapsed: Duration { observed.host.now - start.time }

    init(_ request: HoldRequest, inside outer: [Held], _ program: HoldProgram) {
        (self.request, self.outer, self.program, start) = (request, outer, program, program.observed.start())
    }

    func run() async {
        observed.host.log("begins \(request)")
        let reports = Guarded<[CallReport]>([])
        let result = await ObservedClient.$reports.withValue(reports) {
            await attempt {
                try await request.perform(by: program) { grants, leadership, write in
                    try await ObservedClient.$reports.withValue(nil) { try await self.body(grants, leadership, write) }
                }
            }
        }
        observed.host.log("has ended \(request.call) of \(request.names) with \(result)")
        check(.response) { finding(about: result, $0) }
        check(.goesOn) { _ in lastRun.value == nil ? lateness : nil }
        check(.leftBehind) { findingAboutLeftovers($0) }
        check(.delay) { findingAboutDelay($0) }
        check(.fencing) { findingAboutWrite(result, $0) }
        check(.response) { findingAboutBudget(result, reports.value, $0) }
    }

    private func check(_ promise: Promise, _ finding: (CommittedHistory) -> String?) {
        observed.check(promise, since: program.start) { finding($0).map { "\(request) from \(start.time) \($0)" } }
    }

    // MARK: The body

    private func body(
        _ grants: [(name: String, token: FencingToken)], _ leadership: Leadership?,
        _ writeOnRelease: HoldRequest.WriteOnRelease
    ) async throws -> Int {
        let (worker, held, waited) = (program.worker, grants.map(held), elapsed)
        check(.oneHolder) { findingAboutStart(of: held, $0) }
        check(.goesOn) { _ in lateness }
        let number = 1 + worker.draw(below: 1_000_000)
        let written = worker.happens(oneIn: 3) ? Value("\(worker.name)-\(number)") : nil
        if let written { writeOnRelease(Key(observed.relative(Self.resultKey)), written) }
        var result = await attempt {
            try await program.work(holding: outer + held, leadership)
            if let limit = request.maxHold, worker.happens(oneIn: 2) {
                try await observed.waitOut(.leaseEnds, for: limit + Self.latenessMax, since: program.start) { _ in
                    "the body of \(request) is not cancelled"
                }
            }
            let codes: [HoldfastError.Code] = request.call == .campaign ? [.conflict] : [.taken, .timedOut]
            if worker.happens(oneIn: 5) { throw HoldfastError.ofBody(number, worker.pick(codes)) }
            return number
        }
        // Cancelled code may take its time, or not notice at all.
        if Task.isCancelled, worker.happens(oneIn: 2) {
            await worker.finishWork(within: .milliseconds(300))
            if worker.happens(oneIn: 2) { result = .success(number) }
        }
        check(.oneHolder) { history in
            held.first { !$0.exists(in: history) && !isRemoved($0, history) }
                .map { "has released \($0.token) while its body runs" }
        }
        let run = Run(
            held: held, result: result, wasCancelled: Task.isCancelled, wasLost: Holding.current?.isLost == true,
            timeLeft: session.remaining, pauses: worker.host.pausesOfCaller, waited: waited, written: written)
        lastRun.change { $0 = run }
        return try result.get()
    }

    private func held(_ name: String, _ token: FencingToken) -> Held {
        let (name, history) = (program.client.prefix + name, program.start.window.history)
        let entries =
            request.isFenced
            ? history?.entries(ofLock: name, at: token.number) : history?.candidates(in: name, at: token.number)
        return Held(
            name: name, token: token, request: request, entry: entries?.first { $0.created.number == token.number })
    }

    private func findingAboutStart(of held: [Held], _ history: CommittedHistory) -> String? {
        guard held.map(\.name) == Set(request.names).sorted(),
            held.map(\.token.number) == held.map(\.token.number).sorted()
        else { return "has got \(held.map(\.token))" }
        guard !mustBeRejected else { return "runs inside a hold that excludes it" }
        if let earlier = lastRun.value, request.call != .campaign || !mayBeLost(earlier.held, history) {
            return "runs its body again"
        }
        return held.lazy.compactMap { self.finding(about: $0, history) }.first
    }

    /// Checks that the entry is new, matches the call's request, and has reached the front of its queue.
    private func finding(about held: Held, _ history: CommittedHistory) -> String? {
        let token = held.token.number
        guard let entry = held.entry, token > start.window.revisions.lowerBound,
            held.token.subject == (request.isFenced ? "held" : "lock", held.name)
        else { return "has got \(held.token), which is not of an entry of this call" }
        let timeToLive = history.timeToLive(of: entry.lease, at: token)
        guard (entry.lease.rawValue == session.lease.number) == (request.ownSession == nil),
            timeToLive == request.ownSession?.timeToLive ?? session.timeToLive
        else { return "has the entry \(entry.text), with a TTL of \(timeToLive, default: "none")" }
        if request.isFenced {
            guard let asked = history.acquisition(of: token, in: held.name), isAsked(asked) else {
                return "has asked for another entry"
            }
            return history.hasReachedFront(token) ? nil : "runs with \(held.token), which has never held the lock"
        }
        guard entry.value == (request.isElection ? Array(request.label.utf8) : []) else { return "has \(entry.text)" }
        let states = history.states(of: held.name.utf8, in: token...history.keys.last)
        guard let won = states.first(where: { history.leader(of: held.name, at: $0)?.token == token })
        else { return "runs with \(held.token), which has never been the oldest" }
        return request.isElection ? findingAboutDelay(ofLeader: entry, of: held.name, since: won, history) : nil
    }

    /// A winner must wait for the delay of the previous winner. Its own delay must be in its request.
    private func findingAboutDelay(
        ofLeader entry: MVCC.KeyValue, of election: String, since won: Int64, _ history: CommittedHistory
    ) -> String? {
        guard let take = history.take(of: entry.created.number) else { return "leads without a request to Take" }
        guard Duration.milliseconds(take.delayMilliseconds) == lockDelay else { return "has asked for another delay" }
        let moments = history.moments(at: won).lowerBound...history.now
        let hasWaited = moments.contains { !history.isDelayed(election: election, at: $0, ifUncertain: false) }
        return hasWaited ? nil : "leads during a delay"
    }

    /// Whether this call may have sent the request.
    func isAsked(_ asked: FencedLockRequest) -> Bool {
        let label = String(decoding: asked.label, as: UTF8.self)
        return request.names.contains { Array($0.utf8) == asked.queue.name } && asked.mode == request.entryMode
            && (asked.lease.rawValue == session.lease.number) == (request.ownSession == nil)
            && asked.mayWait == (request.call != .tryLock)
            && Duration.milliseconds(asked.delayMilliseconds) == lockDelay
            && (request.label.isEmpty ? !label.isEmpty : label == request.label)
    }

    /// A finding if a wait that ends now has exceeded its time limit.
    private var lateness: String? {
        guard let limit = request.call == .tryLock ? .zero : request.limit, elapsed > limit + Self.latenessMax,
            observed.isUndisturbed(since: start)
        else { return nil }
        return "has waited for \(elapsed)"
    }

    // MARK: Losses

    /// Whether an operator or the end of its lease explains that an entry is gone.
    func isRemoved(_ held: Held, _ history: CommittedHistory) -> Bool {
        program.workload.evictions.value[held.token.number] != nil
            || held.entry.map { !history.has(Holdfast.LeaseID($0.lease.rawValue)) } == true
    }

    /// Whether the program's session or a scope around this call may be lost.
    func mayBeLostOutside(_ history: CommittedHistory) -> Bool {
        // The workload cannot read the remaining time of a session that the call has created itself.
        session.remaining == .zero || !history.has(session.lease)
            || outer.contains { isRemoved($0, history) || $0.request.ownSession != nil }
    }

    /// - Parameter held: empty for a call that still waited.
    func mayBeLost(_ held: [Held], _ history: CommittedHistory) -> Bool {
        let (evictions, first) = (program.workload.evictions.value, start.window.revisions.lowerBound)
        let isEvicted =
            held.isEmpty
            ? evictions.contains { $0.key > first && request.names.contains($0.value) }
            : held.contains { evictions[$0.token.number] != nil }
        // The clock of this machine may be two percent fast, and tick every four milliseconds.
        let isOverdue = request.maxHold.map { !held.isEmpty && elapsed >= $0 * 0.97 - .milliseconds(4) } == true
        return isEvicted || isOverdue || mayBeLostOutside(history)
            || request.ownSession != nil && !observed.isUndisturbed(since: start)
    }
}
