import MVCC
import TestKit
import Testing

@testable import Coordination

/// The permissions for registries while authentication is enabled.
@Suite struct RegistryPermissionsTests {
    private static let names = Array("names".utf8)

    /// A namespace, and a user u with a role for its claims.
    private func story(_ namespace: UniqueNamespace) -> AuthStory {
        var story = AuthStory.with("u", [KeyPermission(.readWrite, .prefix(ClaimName.claims(in: Self.names)))])
        story.send(.registry(.unique(.define(UniqueDefinition(Self.names, namespace))), nil), as: "root")
        for lease in [7, 8] as [Int64] { story.send(.grantLease(LeaseID(lease), TimeToLive(seconds: 60)), as: "root") }
        return story
    }

    private func step(_ value: String, _ owner: String, _ action: ClaimStep.Action) -> Command {
        let name = ClaimName(Self.names, Array(value.utf8))
        return .registry(.unique(.change([ClaimStep(name, policy: 1, owner: Array(owner.utf8), action)])), nil)
    }

    private func claim(_ value: String, _ owner: String, lease: Int64 = 0) -> Command {
        let terms = ClaimStep.Terms(lease: LeaseID(lease), milliseconds: lease == 0 ? 0 : 30_000)
        return step(value, owner, .claim(original: Array(value.utf8), terms, metadata: []))
    }

    private func owner(_ value: String, _ story: AuthStory) -> String? {
        let key = ClaimName(Self.names, Array(value.utf8)).claimKey
        return story.state.view.get(key).flatMap(Claim.init).map { String(decoding: $0.record.owner, as: UTF8.self) }
    }

    @Test("permission for a namespace's claims is enough for several with one lease, and to end it")
    func leasedClaims() {
        var story = story(UniqueNamespace(indexesOwners: true))
        for value in ["ann", "bob"] {
            expectEqual(story.send(claim(value, "u", lease: 7), as: "u"), .applied)
            expectEqual(owner(value, story), "u")
        }
        expectEqual(story.send(.revokeLease(LeaseID(7)), as: "u"), .applied)
        expectNil(owner("ann", story))
    }

    @Test("where owners are users, a user cannot claim for or transfer to another")
    func ownersAreUsers() {
        var story = story(UniqueNamespace(ownersAreUsers: true))
        story.send(claim("ann", "other"), as: "u")
        expectNil(owner("ann", story))
        story.send(claim("ann", "u"), as: "u")
        expectEqual(owner("ann", story), "u")
        story.send(step("ann", "u", .transfer(to: Array("other".utf8))), as: "u")
        expectEqual(owner("ann", story), "u")
        story.send(step("ann", "u", .release), as: "root")
        expectEqual(owner("ann", story), "u")
        story.send(step("ann", "u", .release), as: "u")
        expectNil(owner("ann", story))
    }

    @Test("taking a lock or joining a group with a lease needs permission for the lease's keys")
    func othersLeases() throws {
        let (queue, group) = (try #require(FencedLockQueue(Array("l".utf8))), Array("jobs".utf8))
        var story = AuthStory.with(
            "u", [KeyPermission(.readWrite, queue.range), KeyPermission(.readWrite, PartitionGroup.range(of: group))])
        for lease in [7, 8] as [Int64] { story.send(.grantLease(LeaseID(lease), TimeToLive(seconds: 60)), as: "root") }
        story.send(.put(PutOperation(key: [1], value: [], lease: LeaseID(7))), as: "root")
        let settings = try #require(PartitionCommand(group, .configure(PartitionSettings(partitions: 2))))
        expectEqual(story.send(.registry(.partitions(settings), nil), as: "u"), .applied)
        for (lease, expected) in [(7, .denied(.permissionDenied)), (8, .applied)] as [(Int64, AuthStory.Result)] {
            let join = PartitionCommand.Action.join(PartitionMember(name: [65]), LeaseID(lease))
            let acquire = FencedLockCommand.acquire(FencedLockRequest(queue, .exclusive, lease: LeaseID(lease)))
            let command = try #require(PartitionCommand(group, join))
            expectEqual(story.send(.registry(.hold(acquire), nil), as: "u"), expected)
            expectEqual(story.send(.registry(.partitions(command), nil), as: "u"), expected)
        }
    }
}
