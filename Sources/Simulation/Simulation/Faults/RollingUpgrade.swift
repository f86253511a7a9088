internal import Determinism

/// Members with two releases in one cluster. The older one does not know the lease commands, and stops if it has to apply one.
final class RollingUpgrade: WorldPart {
    unowned let world: World

    init(_ world: World) { self.world = world }

    func begin() {
        guard let plan = world.options.upgrade else { return }
        for (index, moment) in plan.moments.enumerated() {
            members[index].isOlderRelease = true
            world.schedule(at: Instant(nanoseconds: moment)) { self.upgrade(self.members[index]) }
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
