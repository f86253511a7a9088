internal import Coordination
internal import Determinism
internal import MVCC
internal import Replica

/// Tests leases while the leader is killed repeatedly: each lease has to last for its TTL, and not much longer.
///
/// Clients send requests to members in batches, like the keepalive streams of a server, and try another member if there is no response.
public struct LeaseBenchmark {
    private let world: World
    private let inbox = Inbox()
    private let options: LeaseBenchmarkOptions
    private var random: SplitMix64
    private var holders: [LeaseHolder]
    private var requests: [UInt64: PendingRequest] = [:]
    private var nextRequest: UInt64 = 0
    private var report = LeaseBenchmarkReport()
    /// Holders that have stopped renewing and whose lease is due soon, or overdue.
    private var awaited: [Int] = []
    /// The times without a leader, in which no lease can expire.
    private var gaps = LeaderGaps()

    /// A request without a response.
    private struct PendingRequest {
        var holders: [Int]
        var member: Int
        var sent: UInt64
        var isGrant: Bool
    }

    /// Collects responses while the world runs.
    private final class Inbox {
        var responses: [UInt64: Reply] = [:]

        /// Returns the responses since the last call, sorted by request.
        func take() -> [(UInt64, Reply)] {
            guard !responses.isEmpty else { return [] }
            defer { responses.removeAll(keepingCapacity: true) }
            return responses.sorted { $0.key < $1.key }.map { ($0.key, $0.value) }
        }
    }

    private static let firstRequestID: UInt64 = 1 << 52
    private static let millisecond: UInt64 = 1_000_000
    /// The interval at which holders send their requests.
    private static let batchNanoseconds = 50 * millisecond
    private static let timeoutNanoseconds = 500 * millisecond
    /// The interval between checks of all leases. Leases that are due soon are checked more often.
    private static let surveyNanoseconds = 100 * millisecond

    public static func run(_ options: LeaseBenchmarkOptions) -> LeaseBenchmarkReport {
        var benchmark = LeaseBenchmark(options)
        benchmark.run()
        return benchmark.report
    }

    private init(_ options: LeaseBenchmarkOptions) {
        self.options = options
        let world = World(options.world, trace: Trace(listener: nil, recorder: nil))
        var random = SplitMix64.stream(.clients, of: options.seed)
        holders = (0..<options.leases).map { index in
            let seconds = random.within(options.timesToLive)
            return LeaseHolder(
                id: LeaseID(Int64(index) + 1), seconds: seconds,
                state: .due(world.now + random.draw(below: 5_000 * Self.millisecond)), member: index % 3)
        }
        self.random = random
        self.world = world
    }

    private mutating func run() {
        let end = world.now + UInt64(options.seconds) * 1_000 * Self.millisecond
        var nextKill = world.now + options.killMilliseconds * Self.millisecond
        var (nextBatch, nextSurvey) = (world.now, world.now)
        world.routeResponses(from: Self.firstRequestID) { [inbox] number, response, _ in
            inbox.responses[number] = response
        }
        world.begin()
        while world.now < end, world.violations.isEmpty {
            let began = world.now
            world.run(until: began + Self.millisecond)
            if leader == nil { gaps.record(began..<world.now) }
            takeResponses()
            look()
            if world.now >= nextSurvey {
                survey()
                nextSurvey += Self.surveyNanoseconds
            }
            if world.now >= nextBatch {
                sendRequests()
                nextBatch += Self.batchNanoseconds
            }
            if options.killMilliseconds > 0, world.now >= nextKill {
                killLeader()
                nextKill += options.killMilliseconds * Self.millisecond
            }
        }
        report.lateness.sort()
        report.elections = world.counters[.elections]
        report.entries = world.consensus.commits.lastIndex
        report.violations = world.violations
    }

    private var leader: SimulatedMember? {
        world.members.filter { $0.isUp && $0.facts.isLeader }.max { $0.facts.term < $1.facts.term }
    }

    private mutating func killLeader() {
        guard let leader else { return }
        report.kills += 1
        world.stop(leader)
        world.events.insert(
            .start(member: leader.index), due: world.later(options.downMilliseconds * Self.millisecond))
    }

    // MARK: Requests

    private mutating func sendRequests() {
        var renewing: [[Int]] = world.members.map { _ in [] }
        for index in holders.indices {
            switch holders[index].state {
            case .due(let moment) where moment <= world.now: break
            case .waiting(let since) where since + Self.timeoutNanoseconds <= world.now: switchMember(index)
            case .due, .waiting, .stopped: continue
            }
            guard world.members[holders[index].member].isUp else {
                switchMember(index)
                continue
            }
            holders[index].state = .waiting(since: world.now)
            if holders[index].holds {
                renewing[holders[index].member].append(index)
            } else {
                let grant = Command.grantLease(holders[index].id, TimeToLive(seconds: holders[index].seconds))
                submit(grant, of: [index], to: holders[index].member, isGrant: true)
            }
        }
        for (member, renewers) in renewing.enumerated() where !renewers.isEmpty {
            submit(.renewLeases(renewers.map { holders[$0].id }), of: renewers, to: member, isGrant: false)
        }
    }

    /// Directs the next request to another member.
    private mutating func switchMember(_ index: Int) {
        holders[index].member = random.draw(below: world.members.count)
        holders[index].state = .due(world.now + Self.batchNanoseconds)
    }

    private mutating func submit(_ command: Command, of holders: [Int], to member: Int, isGrant: Bool) {
        nextRequest += 1
        requests[nextRequest] = PendingRequest(holders: holders, member: member, sent: world.now, isGrant: isGrant)
        let deadline = world.members[member].reading(at: world.now).nanoseconds + Self.timeoutNanoseconds
        let request = Request(
            id: RequestID(Self.firstRequestID + nextRequest), operation: .write(command: command.encode()),
            deadline: Instant(nanoseconds: deadline))
        world.step(world.members[member], .requests([request]))
    }

    // MARK: Responses

    private mutating func takeResponses() {
        for (number, response) in inbox.take() {
            guard let pending = requests.removeValue(forKey: number) else { continue }
            guard case .applied(let outcome) = response else {
                for index in pending.holders where isWaiting(index, since: pending.sent) { switchMember(index) }
                continue
            }
            switch outcome.result {
            case .success(.renewLeases(let results)):
                for (index, result) in zip(pending.holders, results) where isWaiting(index, since: pending.sent) {
                    renewed(index, result, pending.sent)
                }
            case .success(.grantLease), .failure(.leaseExists):
                // The lease already exists if an earlier grant without a response took effect. The next renewal shows whether it still does.
                for index in pending.holders where isWaiting(index, since: pending.sent) {
                    granted(index, pending.sent)
                }
            default: break
            }
        }
    }

    private func isWaiting(_ index: Int, since: UInt64) -> Bool {
        if case .waiting(since) = holders[index].state { true } else { false }
    }

    private mutating func granted(_ index: Int, _ sent: UInt64) {
        holders[index].holds = true
        holders[index].renewed = 0
        holders[index].renewalsLeft = 1 + random.draw(below: 5)
        holders[index].state = .due(world.now + random.draw(below: holders[index].nanoseconds / 4))
    }

    private mutating func renewed(_ index: Int, _ result: TimeToLive?, _ sent: UInt64) {
        guard result != nil else {
            if holders[index].renewed > 0, world.now < holders[index].renewed + holders[index].nanoseconds {
                report.lost += 1
            }
            holders[index].holds = false
            holders[index].state = .due(world.now)
            return
        }
        report.renewals += 1
        holders[index].renewed = sent
        holders[index].renewalsLeft -= 1
        if holders[index].renewalsLeft > 0 {
            holders[index].state = .due(world.now + holders[index].nanoseconds / 3)
            return
        }
        let election = options.electionMilliseconds * Self.millisecond
        let allowance = max(holders[index].nanoseconds / 10, 2 * election)
        holders[index].generation = ahead?.leases[holders[index].id]?.generation ?? 0
        holders[index].state = .stopped(
            earliest: sent + holders[index].nanoseconds, latest: world.now + holders[index].nanoseconds + allowance)
    }

    // MARK: Ends

    /// The state of the member that has applied the most entries. No member expires a lease earlier than this one.
    private var ahead: CoordinationState? {
        world.members.compactMap { $0.process?.replica.state }.max { $0.appliedIndex < $1.appliedIndex }
    }

    /// Checks the leases that are due.
    private mutating func look() {
        guard !awaited.isEmpty, let leases = ahead?.leases else { return }
        awaited = awaited.filter { !check($0, leases) }
    }

    /// Checks all leases, and selects those that are due before the next survey.
    private mutating func survey() {
        guard let leases = ahead?.leases else { return }
        awaited = []
        for index in holders.indices where !check(index, leases) {
            if case .stopped(let earliest, _) = holders[index].state,
                earliest <= world.now + 2 * Self.surveyNanoseconds
            {
                awaited.append(index)
            }
        }
    }

    /// Whether the lease of a holder that has stopped renewing is gone.
    private mutating func check(_ index: Int, _ leases: LeaseTable) -> Bool {
        guard case .stopped(let earliest, let latest) = holders[index].state else { return false }
        if let lease = leases[holders[index].id], lease.generation <= holders[index].generation { return false }
        // The lease expired within the last millisecond or, long before it was due, since the last survey.
        if world.now < earliest {
            report.early.append(earliest - world.now)
        } else {
            report.lateness.append(world.now - earliest)
            let bound = latest + gaps.nanoseconds(since: earliest)
            if world.now > bound { report.tooLate.append(world.now - bound) }
        }
        holders[index].holds = false
        holders[index].state = .due(world.now + random.draw(below: 1_000 * Self.millisecond))
        return true
    }
}

/// The times when the cluster had no leader.
struct LeaderGaps {
    private var gaps: [Range<UInt64>] = []

    /// Adds a span. Spans have to be added in order.
    mutating func record(_ span: Range<UInt64>) {
        if let last = gaps.last, last.upperBound == span.lowerBound {
            gaps[gaps.count - 1] = last.lowerBound..<span.upperBound
        } else {
            gaps.append(span)
        }
    }

    /// Nanoseconds without a leader since a moment.
    func nanoseconds(since moment: UInt64) -> UInt64 {
        gaps.reversed().prefix { $0.upperBound > moment }.reduce(0) { $0 + $1.upperBound - max($1.lowerBound, moment) }
    }
}
