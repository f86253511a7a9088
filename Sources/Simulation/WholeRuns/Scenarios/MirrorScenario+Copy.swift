internal import ClientCommands
internal import Coordination
internal import Holdfast
internal import HoldfastAPI
internal import LiveMigration
internal import MVCC
internal import Mirroring
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// What the copy must contain: keys with a TTL, the roles of its keys, and nothing that `mirror verify` reports.
extension MirrorScenario {
    private static let removedRole = "removed"
    private static let addedRole = "added"

    /// Puts a key that has used a part of its TTL when the mirror starts.
    func putOldKeyWithTTL() async throws {
        try await source.connected { try await $0.put("k/old", "", timeToLive: .seconds(3_600)) }
        try await commands.sleep(for: .seconds(5))
    }

    /// Keys get a TTL, get another one, and lose it.
    func changeKeys() async throws {
        try await source.connected { client in
            for _ in 0..<3 {
                let key = Key(commands.pick(["k/t0", "k/t1", "kt"]))
                switch commands.run.choose(below: 6) {
                case 0: try await client.delete(key)
                case 1: try await client.put(key, "permanent")
                default: try await client.put(key, "", timeToLive: .seconds(commands.pick([3_600, 7_200])))
                }
            }
        }
        try await sites.changeKeys()
    }

    /// Stops a mirror between writes of one key, whose leases had ended before it read them. Returns the revision of its copy.
    ///
    /// After these writes the first site removes one role and adds another. The mirror copies that before the keys.
    func interruptBacklog(_ flags: [String]) async throws -> Int64 {
        try await source.connected { try await $0.users.addRole(Self.removedRole) }
        try await commands.running("mirror start", flags) { _ in try await catchUp() }
        let before = source.revision
        try await source.connected { client in
            for number in 0..<24 {
                try await client.put("k/hot", Value("\(number)"), timeToLive: .seconds(3_600))
            }
        }
        try await changeKeys()
        try await source.connected { client in
            try await client.users.removeRole(Self.removedRole)
            try await client.users.addRole(Self.addedRole)
        }
        var slow = commands
        slow.instruments.mirrorStepBytes = 200
        _ = try await slow.running("mirror start", flags) { _ in
            while try await mirroredRevision() <= before { try await commands.sleep(for: .milliseconds(1)) }
        }
        // The mirror's last request may still be in flight.
        try await commands.sleep(for: .seconds(1))
        return try await mirroredRevision()
    }

    /// After `interruptBacklog` and a takeover, a removal of access counts at once, and an addition only with its keys.
    func checkRolesOfBacklog(hasAllKeys: Bool) async throws {
        let roles = try await destination.connected { try await $0.users.roles() }
        commands.require(!roles.contains(Self.removedRole), "a takeover keeps a role that was removed")
        commands.require(
            hasAllKeys || !roles.contains(Self.addedRole), "a takeover has a role that is newer than its keys")
    }

    private func mirroredRevision() async throws -> Int64 {
        try await destination.connected { try await SecondSite($0).status().revision }
    }

    /// - Parameter flags: those of `mirror start`.
    @discardableResult
    func verify(_ code: Int32, _ flags: [String]) async throws -> CommandOutput {
        let flags = flags.filter { !$0.hasPrefix("--prefix") && $0 != "--allow-no-auth" }
        return try await commands.expect(code, "mirror verify", flags, in: commands.pick([.simple, .json]))
    }

    func verifyBesideChanges(_ flags: [String]) async throws {
        async let changes: Void = changeKeys()
        let result = try await verify(0, flags)
        commands.require(result.differences.isEmpty, "a mirror that runs has no difference", result)
        try await changes
    }

    /// The stopped mirror skips three changes. Later changes of these keys repair that.
    func findPlantedDifferences(_ flags: [String]) async throws {
        func change(putting keys: [Key], deleting deleted: Key?, _ value: Value) async throws {
            try await source.connected { client in
                for key in keys { try await client.put(key, value) }
                if let deleted { try await client.delete(deleted) }
            }
        }
        try await change(putting: ["k/x", "k/z"], deleting: nil, "old")
        try await commands.running("mirror start", flags) { _ in try await catchUp() }
        try await change(putting: ["k/y", "k/z"], deleting: "k/x", "new")
        try await verify(0, flags)
        try await destination.connected { client in
            let attempt = try await client.claimMigration(from: try await SecondSite(client).status().source).attempt
            let step = MigrationStep.mirror([], completing: MVCC.Revision(source.revision))
            var request = MigrationApplyRequest()
            request.command = Command.migration(.step(attempt: attempt, number: 1, step)).encode()
            _ = try await client.changeWithoutID(.migrationApply, request, isFenced: false)
        }
        let result = try await verify(3, flags)
        commands.require(
            result.differences == ["extra k/x", "missing k/y", "changed k/z"], "three keys of the copy differ", result)
        try await change(putting: ["k/x", "k/y", "k/z"], deleting: nil, "again")
        try await commands.running("mirror start", flags) { _ in try await catchUp() }
        try await verify(0, flags)
    }
}
