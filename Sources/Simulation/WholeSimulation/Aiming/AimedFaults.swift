package import ClientCore
internal import Determinism
package import EtcdAPI
internal import Simulation

/// Puts faults into the short windows of clients: before a request, after it was applied, inside a stream, and between
/// two calls.
///
/// A *point* is such a place in one kind of call of one workload. The n-th time that a run reaches a point, each active
/// fault hits it with a chance of 1 in n. So a rare point gets about as many faults as a frequent one, and new code
/// needs no marks.
///
/// Unchecked `Sendable`: only the kernel's thread uses it.
package final class AimedFaults: CallFaultSource, @unchecked Sendable {
    /// A fault of the plan that has begun.
    final class Aim {
        let effect: AimedEffect
        var chance: SplitMix64
        private(set) var isOver = false
        /// Closures that end the fault's effects. Each may be called more than once.
        var cleanups: [() -> Void] = []

        init(_ effect: AimedEffect, seed: UInt64) { (self.effect, chance) = (effect, SplitMix64(seed: seed)) }

        func end() {
            isOver = true
            for cleanup in cleanups { cleanup() }
            cleanups = []
        }
    }

    weak var world: WholeWorld?
    private let currentWorkload: @Sendable () -> String
    private var aims: [Aim] = []
    private var timesReached: [String: Int] = [:]
    private var conversations: [String: Conversation] = [:]
    /// The conversation that was granted each lease.
    private var holders: [Int64: Conversation] = [:]
    /// Until when no crash hits a client's machine, by its name.
    private var restsUntil: [String: Instant] = [:]

    /// - Parameter currentWorkload: the name of the workload to which the calling task belongs.
    package init(currentWorkload: @escaping @Sendable () -> String) { self.currentWorkload = currentWorkload }

    package func faults(of method: AnyMethod, _ request: [UInt8]) -> (any CallFaults)? {
        guard let world, let process = world.kernel.process,
            let client = world.clients.first(where: { $0.machine === process.machine })
        else { return nil }
        if method == .leaseKeepAlive, let holder = CallShape.lease(renewedBy: request).flatMap({ holders[$0] }) {
            return Renewal(of: holder)
        }
        let key = key(of: process)
        let conversation = conversations[key] ?? Conversation(of: currentWorkload(), in: process, of: client)
        conversations[key] = conversation
        return AimedCall(method, request, in: conversation, self)
    }

    private func key(of process: SimulatedProcess) -> String { "\(process.id) \(currentWorkload())" }

    /// How often a task of the calling workload has begun or ended a wait at a point.
    func pauses(in process: SimulatedProcess) -> Int { conversations[key(of: process)]?.pauses ?? 0 }

    /// Starts a fault, and returns a closure that ends it.
    func begin(_ effect: AimedEffect, seed: UInt64) -> () -> Void {
        let aim = Aim(effect, seed: seed)
        aims.append(aim)
        return { [self] in
            aims.removeAll { $0 === aim }
            aim.end()
            // The first calls to a restored cluster are rare points again.
            if effect == .restore { timesReached = [:] }
        }
    }

    func noteGrant(_ response: [UInt8], to conversation: Conversation) {
        guard let (lease, timeToLive) = CallShape.lease(grantedBy: response) else { return }
        holders[lease] = conversation
        if timeToLive <= Conversation.timeToLiveMax { conversation.timeToLive = timeToLive }
    }

    /// Counts the point, and returns the fault that hits it now.
    func aim(at point: String, in conversation: Conversation, among effects: [AimedEffect]) -> Aim? {
        guard let world, !conversation.process.isDead else { return nil }
        let (count, now) = (timesReached[point, default: 0] + 1, world.kernel.now)
        timesReached[point] = count
        guard now >= conversation.restsUntil else { return nil }
        let machine = conversation.client.machine.name
        var hits = aims.filter { aim in
            guard effects.contains(aim.effect) else { return false }
            switch aim.effect {
            case .cut, .pause: return aim.chance.draw(below: count) == 0
            case .sessionLoss: return conversation.timeToLive != nil && aim.chance.draw(below: count) == 0
            // A crash hits all workloads of the process, so it is rarer.
            case .crash: return now >= restsUntil[machine] ?? now && aim.chance.draw(below: 4 * count) == 0
            // Each workload waits at one point, which it must reach soon.
            case .restore: return aim.chance.draw(below: 4 + count) < 4
            }
        }
        if hits.count > 1 { hits = [world.kernel.random.pick(hits)] }
        guard let aim = hits.first else { return nil }
        if aim.effect == .crash { restsUntil[machine] = now + .seconds(8) }
        world.kernel.log("\(machine): \(aim.effect) at \(point)")
        world.count(.aimedFaults)
        return aim
    }
}

extension WholeWorld {
    /// Stops the workloads of the clients at points of their calls, so that the loss of the cluster comes exactly
    /// there.
    ///
    /// - Returns: a closure that lets them continue.
    package func stopClientsAtPoints(seed: UInt64) async throws -> @Sendable () -> Void {
        guard let aimedFaults else { return {} }
        // Only the kernel's thread calls it.
        nonisolated(unsafe) let end = aimedFaults.begin(.restore, seed: seed)
        try await kernel.sleep(for: .milliseconds(1_500))
        return { end() }
    }
}
