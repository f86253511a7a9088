internal import Determinism
internal import Raft

/// A repair without the members that have the lost entries: some members fall behind, another one is damaged, and after
/// its restart it reaches only those.
///
/// The log end that the damaged member has promised must prevent them from electing a leader until a member with the
/// entries is back.
final class LoneRepairFault: WorldPart {
    unowned let world: World
    /// Stays false if the cluster needs the member's disk when the damage is due.
    private var hasStoppedMember = false

    init(_ world: World) { self.world = world }

    func begin(_ fault: PlannedFault, _ index: Int, _ chance: inout SplitMix64) -> Bool {
        let voters = configuration.voters.map { Int($0.rawValue) - 1 }.filter { members[$0].isUp }
        let dispensable = world.faults.dispensableMembers.map(\.index).filter { $0 != leader && voters.contains($0) }
        guard !dispensable.isEmpty else { return false }
        let damaged = chance.pick(dispensable)
        let others = chance.shuffled(voters.filter { $0 != damaged && $0 != leader })
        let behind = Array(others.prefix(configuration.voters.count / 2))
        guard !behind.isEmpty else { return false }
        cutApart(behind, by: index)
        let third = (fault.ends - now) / 3
        world.schedule(at: later(third)) { self.damage(damaged, by: index) }
        world.schedule(at: later(third + chance.draw(below: third + 1))) {
            self.restart(damaged, among: behind, by: index)
        }
        return true
    }

    private func damage(_ member: Int, by index: Int) {
        guard !world.faults.isOver, world.faults.dispensableMembers.contains(where: { $0.index == member }) else {
            return
        }
        var chance = SplitMix64(seed: world.faults.plan[index].seed ^ 1)
        world.faults.stopAndDamage(members[member], by: index, &chance)
        hasStoppedMember = true
    }

    private func restart(_ member: Int, among behind: [Int], by index: Int) {
        guard !world.faults.isOver, hasStoppedMember else { return }
        world.faults.cleanUp(index)
        cutApart(behind + [member], by: index)
    }

    /// Cuts these members off from all others, but not from each other.
    private func cutApart(_ some: [Int], by index: Int) {
        let side = NodeSet(some.map(world.node))
        world.faults.lay(.blocks(.all), on: .between(side, and: world.nodes.subtracting(side)), by: index)
    }
}
