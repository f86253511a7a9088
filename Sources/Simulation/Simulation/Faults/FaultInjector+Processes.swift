internal import Determinism
internal import Raft
internal import Replica
internal import Storage

/// Faults of processes and clocks, and triggered faults.
extension FaultInjector {
    func beginProcessFault(_ kind: FaultKind, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        switch kind {
        case .stop(let target):
            let hit = hit(target, &chance)
            for member in hit {
                hold(member, index)
                world.stop(member)
            }
            return !hit.isEmpty
        case .losePower(let target):
            let hit = hit(target, &chance)
            // Mostly while the disk is busy, because only then can writes be torn.
            let place = chance.draw(below: 6)
            for member in hit {
                hold(member, index)
                switch place {
                case 0: world.losePower(member)
                case 1: member.crashPoint = .afterOperations(chance.draw(below: 8))
                case 2, 3: member.crashPoint = .beforeFlush(after: chance.draw(below: 3))
                default: member.crashPoint = .beforePromise(after: chance.draw(below: 3))
                }
            }
            return !hit.isEmpty
        case .losePowerWithin(let target, let effects):
            let hit = hit(target, &chance)
            for member in hit {
                member.effectsUntilCrash = effects
                add(.rejoin(member.index), to: index)
            }
            return !hit.isEmpty
        case .crashLoop(let target, let times):
            let hit = hit(target, &chance)
            for member in hit { crashInLoop(member, times, &chance) }
            return !hit.isEmpty
        case .pause(let target):
            let hit = hit(target, &chance)
            for member in hit {
                world.pause(member)
                add(.resume(member.index), to: index)
            }
            return !hit.isEmpty
        case .slow(let target, let nanoseconds):
            let hit = hit(target, &chance)
            for member in hit {
                member.stepNanoseconds = nanoseconds
                add(.speedUp(member.index), to: index)
            }
            return !hit.isEmpty
        case .depart(let target):
            let hit = hit(target, &chance)
            for member in hit where !member.isPaused {
                world.step(member, .handOver)
                add(.depart(member.index), to: index)
            }
            return !hit.isEmpty
        case .reconfigure(let target):
            let hit = hit(target, &chance)
            for member in hit {
                hold(member, index)
                world.stop(member)
                member.options = world.options.otherReplicaOptions(&chance)
            }
            return !hit.isEmpty
        case .trigger(let trigger, let effect):
            arm(effect, at: trigger, by: index)
            return true
        default: return false
        }
    }

    /// Keeps a member from starting until the fault ends.
    func hold(_ member: SimulatedMember, _ index: Int) {
        member.holds += 1
        add(.release(member.index), to: index)
    }

    private func crashInLoop(_ member: SimulatedMember, _ times: Int, _ chance: inout SplitMix64) {
        world.losePower(member)
        var due: UInt64 = 0
        for _ in 0..<times {
            due += 1_000_000 + chance.draw(below: world.options.electionNanoseconds)
            world.events.insert(.start(member: member.index), due: later(due))
            due += chance.draw(below: 6_000_000 as UInt64)
            world.events.insert(.losePower(member: member.index), due: later(due))
        }
        world.events.insert(.start(member: member.index), due: later(due + world.options.electionNanoseconds))
    }

    /// Restarts a member that a fault left down.
    func rejoin(_ member: SimulatedMember) {
        member.effectsUntilCrash = nil
        world.start(member)
    }

    func beginClockFault(_ kind: FaultKind, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        switch kind {
        case .drift(let target, let drift):
            let hit = hit(target, &chance)
            for member in hit { member.clock.setDrift(drift, at: Instant(nanoseconds: now)) }
            return !hit.isEmpty
        case .suspend(let target):
            let hit = hit(target, &chance)
            for member in hit {
                member.clock.suspend(at: Instant(nanoseconds: now))
                world.pause(member)
                add(.wake(member.index), to: index)
            }
            return !hit.isEmpty
        default: return false
        }
    }
}
