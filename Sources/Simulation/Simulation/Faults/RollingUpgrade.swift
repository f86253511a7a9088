internal import Determinism
internal import Replica

/// Members with two releases in one cluster. The older one does not know the lease commands, and stops if it has to apply one.
final class RollingUpgrade: WorldPart {
    unowned let world: World

    init(_ world: World) { self.world = world }

    func begin() {
        guard let plan = world.options.upgrade else { return }
        for (index, moment) in plan.moments.enumerated() {
            members[index].isOlderRelease = true
            world.schedule(at: Instant(nanoseconds: moment)) {
                // Below the minimum feature level, a member that never registered is not waited for. So a new cluster
                // must start with one release.
                let isNew = self.members.allSatisfy { $0.process?.replica.isBelowFloor ?? true }
                for member in isNew ? self.members : [self.members[index]] where member.isOlderRelease {
                    self.upgrade(member)
                }
            }
        }
    }

    private func upgrade(_ member: SimulatedMember) {
        world.log("m\(member.index + 1) is upgraded")
        member.isOlderRelease = false
        world.stop(member)
        world.events.insert(
            .start(member: member.index),
            due: later(world.random.members.draw(below: world.options.electionNanoseconds)))
    }
}
