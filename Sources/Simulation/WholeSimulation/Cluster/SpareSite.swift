package import Holdfast
package import ServerConfiguration
package import Simulation
internal import StorageTestKit

/// A member outside the cluster of the run, which no fault hits and only the script controls. The script finds its
/// files below `/NAME`.
///
/// Unchecked `Sendable`: a simulation has one thread.
package final class SpareSite: @unchecked Sendable {
    /// The user of its clients; nil without authentication.
    package var user: HoldfastClient.Configuration.User?
    private let member: MemberService

    /// Call this in the script. The member is not started.
    ///
    /// - Parameter first: the site whose cluster it joins; nil for a cluster of its own.
    package init(in world: WholeWorld, flags: [String] = [], joining first: SpareSite? = nil) {
        let machine = world.addMachine("x\(world.extras.count + 1)")
        machine.latency = DiskLatency()
        var features = MemberFeatures(world.options, seed: world.options.seed)
        features.flags += flags
        features.sliceMax = world.features.sliceMax
        member = MemberService(
            on: machine, among: [first?.member.machine, machine].compactMap(\.self), features,
            first?.member.model ?? world.makeModel(), in: world)
        (member.joins, member.isTemporary) = (first != nil, first != nil)
        world.extras.append(member)
        world.kernel.process?.machine.root.children[machine.name] = machine.root
    }

    package var name: String { member.name }

    package var endpoint: String { member.endpoint }

    package var peerURL: String { member.peerURL }

    package var history: CommittedHistory? { member.model?.history }

    package func start() {
        member.holds = 0
        member.start()
    }

    package func stop() {
        member.holds = 1
        member.kill()
    }

    /// Empties the data directory of the stopped member, and returns the settings with which the script can fill it.
    @discardableResult
    package func wipe() -> ServerSettings? {
        member.wipe()
        member.model = member.world.makeModel()
        return member.settings(below: "/\(member.machine.name)")
    }

    /// Whether it may end with an error.
    package var mayFail: Bool {
        get { member.isTemporary }
        set { member.isTemporary = newValue }
    }

    /// Gives the stopped member the flags of `holdfast setup`, with which it can only join.
    package func onlyJoin() { member.joins = true }

    /// Deletes the folder `member/` of the stopped member, and nothing beside it.
    package func deleteMemberFolder() {
        member.deleteFolder()
        member.model = member.world.makeModel()
    }

    /// Copies the disk, and returns a closure that puts the copy back while the member is stopped.
    package func copyDisk() -> () -> Void {
        { [member, disk = member.data.disk] in (member.data.disk, member.model) = (disk, member.world.makeModel()) }
    }
}
