internal import EtcdAPI
internal import Holdfast
internal import Workloads

/// Root gives a user random roles and permissions, whose ranges touch and overlap. The model says which of that user's calls must be denied (R1).
final class PermissionCallWorkload: ModelWorkload {
    static let needsAuthentication = true
    static let roles = ["calls-1", "calls-2"]
    private static let user = HoldfastClient.Configuration.User("calls", password: "calls")

    private let host: WorkloadHost
    private let draw = CallParameters(prefix: "permitted/")

    init(_ host: WorkloadHost) { self.host = host }

    func prepare(_ client: HoldfastClient) async throws {
        try await retryPreparation { try await client.users.add(Self.user.name, password: Self.user.password) }
        for role in Self.roles {
            try await retryPreparation { try await client.users.addRole(role) }
            try await retryPreparation { try await client.users.grant(role, to: Self.user.name) }
        }
    }

    func work(_ worker: Worker) async throws {
        var configuration = worker.client.configuration
        configuration.user = Self.user
        try await HoldfastClient.connected(with: configuration) { user in
            try await together([
                { try await worker.makeCalls(every: .milliseconds(1_500)) { try await self.administer(worker) } },
                { try await worker.makeCalls(every: .milliseconds(300)) { try await self.call(as: user, worker) } },
            ])
        }
    }

    private func administer(_ worker: Worker) async throws {
        let (users, role) = (worker.root.users, worker.pick(Self.roles))
        switch worker.draw(below: 14) {
        case 0..<7:
            try await users.grantPermission(
                worker.pick([.read, .write, .readAndWrite, .readAndWrite]), on: draw.range(worker), to: role)
        case 7..<10:
            try await users.revokePermission(
                on: worker.pick(users.permissions(of: role).map(\.range) + [draw.range(worker)]), from: role)
        case 10: try await users.revoke(role, from: Self.user.name)
        case 11:
            try? await users.removeRole(role)
            try await users.addRole(role)
        default: try await users.grant(role, to: Self.user.name)
        }
        host.log("changed a role")
    }

    private func call(as user: HoldfastClient, _ worker: Worker) async throws {
        switch worker.draw(below: 12) {
        case 0..<3: _ = try await user.ask(.kvRange, draw.rangeRequest(worker))
        case 3..<6: _ = try await user.change(.kvPut, draw.putRequest(worker))
        case 6: _ = try await user.change(.kvDeleteRange, draw.deleteRequest(worker))
        case 7..<9: _ = try await user.change(.kvTxn, draw.transaction(worker, depth: 1))
        case 9:
            try await user.withWatch(of: draw.range(worker)) { _ in try await worker.pause(upTo: .milliseconds(200)) }
        case 10: draw.add(lease: try await user.grantLease(timeToLive: .seconds(8)).id.number)
        default: try await user.revoke(LeaseID(draw.lease(worker)))
        }
        host.log("was permitted")
    }
}
