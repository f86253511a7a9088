internal import Determinism
internal import EtcdAPI
internal import Holdfast
internal import Simulation
internal import StorageTestKit

/// Faults that need a client. Changes of the leader and of the members are made as the manual says.
extension WholeWorld {
    /// The one member of the run that may lose its data. The others then still have every committed entry.
    func dispensableMember(_ random: inout SplitMix64) -> MemberService? {
        guard members.count >= 3, !keepsDisks else { return nil }
        let member = members.first(where: \.isDispensable) ?? random.pick(members)
        member.isDispensable = true
        return member.isBeingReplaced ? nil : member
    }

    func transferLeadership(to member: MemberService) {
        operate { [self, name = member.machine.name] client in
            guard let id = try await client.members().first(where: { $0.name == name })?.id else { return }
            _ = try await client.change(.moveLeader, MoveLeaderRequest(targetID: id.number))
            count(.transfers)
        }
    }

    /// Removes the member, and adds it again with an empty directory. This goes on after the faults, until it is done.
    ///
    /// - Parameter time: how long the cluster stays smaller.
    func replace(_ member: MemberService, throughLearner: Bool, after time: Duration = .zero) {
        guard !member.isBeingReplaced else { return }
        member.isBeingReplaced = true
        member.holds += 1
        member.kill()
        operate { [self] client in
            let url = member.peerURL
            func listed() async throws -> Holdfast.Member? { try await client.members().first { $0.peerURLs == [url] } }
            try await insist { if let old = try await listed() { try await client.remove(old.id) } }
            try await client.clock.sleep(for: time)
            try await insist {
                if try await listed() == nil { try await client.addMember(peerURLs: [url], asLearner: throughLearner) }
            }
            var known = Revision(0)
            try await insist { known = try await client.get("any").revision }
            member.wipe()
            (member.joins, member.holds) = (true, member.holds - 1)
            member.start()
            checkJoining(member, has: known)
            try await insist { if let new = try await listed(), new.isLearner { try await client.promote(new.id) } }
            member.isBeingReplaced = false
            count(.configurationChanges)
        }
    }

    /// Reads from a new member without a login, as soon as it listens. It must not respond from a state from before it was added.
    private func checkJoining(_ member: MemberService, has known: Revision) {
        launchBesideScript { [self, endpoint = member.endpoint, name = member.machine.name, needsLogin = user != nil] in
            let revision = try? await HoldfastClient.connected(to: [endpoint]) {
                try await $0.get("any", .local).revision
            }
            guard let revision else { return }
            if needsLogin { violate(.r1, "\(name) has served a client without a login while it joined") }
            if revision < known {
                violate(.k4, "\(name) has responded at revision \(revision), but was added at \(known)")
            }
        }
    }

    /// Starts the first of the stopped members with `--force-new-cluster`, and adds the others again, one after the other.
    ///
    /// - Parameter change: the change of its disk, counted from 1, before which the survivor loses power once.
    ///
    /// - Returns: the last entry of its old log; nil if it has lost power before it could say that.
    package func forceNewCluster(losingPowerBefore change: Int) async throws -> (index: UInt64, term: UInt64)? {
        let survivor = members[0]
        var left = change
        survivor.machine.beforeDiskChange = { [unowned survivor] _ in
            left -= 1
            guard left == 0 else { return }
            survivor.losePower()
            survivor.startSoon()
        }
        faults?.forgetLeader()
        let model = makeModel()
        for member in members { member.model = model }
        survivor.features.flags.append("--force-new-cluster")
        survivor.holds -= 1
        survivor.start()
        for (place, member) in members.enumerated().dropFirst() {
            member.cluster = members[...place].map(\.machine.name)
            member.holds -= 1
            replace(member, throughLearner: true)
            while member.isBeingReplaced { try await HoldfastClock().sleep(for: .milliseconds(200)) }
        }
        return survivor.forcedEntry
    }

    /// Adds a further member through a learner, and removes it after a time.
    ///
    /// - Parameter member: the dispensable one, which is not replaced meanwhile, because its flags would lack the new member.
    func addMember(beside member: MemberService, for time: Duration) {
        member.isBeingReplaced = true
        let machine = addMachine("x\(extras.count + 1)")
        let added = MemberService(
            on: machine, among: members.map(\.machine) + [machine], member.features, member.model, in: self)
        (added.joins, added.isTemporary) = (true, true)
        extras.append(added)
        operate { [self] client in
            func listed() async throws -> Holdfast.Member? {
                try await client.members().first { $0.peerURLs == [added.peerURL] }
            }
            try await insist(for: .seconds(10)) {
                if try await listed() == nil { try await client.addMember(peerURLs: [added.peerURL], asLearner: true) }
            }
            added.start()
            try await insist(for: .seconds(10)) {
                if let new = try await listed(), new.isLearner { try await client.promote(new.id) }
            }
            try await client.clock.sleep(for: time)
            try await insist { if let new = try await listed() { try await client.remove(new.id) } }
            added.holds += 1
            added.kill()
            member.isBeingReplaced = false
            count(.configurationChanges)
        }
    }

    /// Runs a copy of the member's directory on another machine, as a cloned virtual machine does.
    func startCopy(of member: MemberService, for time: Duration) {
        let copy = MemberService(
            on: addMachine("x\(extras.count + 1)"), among: members.map(\.machine), member.features, member.model,
            in: self)
        (copy.name, copy.joins, copy.isTemporary, copy.data.disk) = (member.name, member.joins, true, member.data.disk)
        copy.data.disk.faults = DiskFaults()
        extras.append(copy)
        copy.losePower()
        copy.start()
        copy.holds += 1
        kernel.schedule(after: time) { copy.kill() }
    }

    /// Changes the member's disk so that it may silently lose its last entries. Waits until a majority of the others
    /// has them.
    func takeEntries(from member: MemberService, _ change: @escaping @Sendable (inout SimulatedDisk) -> Void) {
        guard !member.isBeingReplaced else { return }
        member.isBeingReplaced = true
        member.holds += 1
        member.losePower()
        operate { [self] client in
            try await insist { _ = try await client.delete(.key("set-back")) }
            change(&member.data.disk)
            member.data.disk.faults = DiskFaults()
            member.losePower()
            (member.isBeingReplaced, member.holds) = (false, member.holds - 1)
            member.start()
            count(.damages)
        }
    }

    func sendBurst(of requests: Int) {
        operate { client in
            await withDiscardingTaskGroup { group in
                for _ in 0..<requests { group.addTask { _ = try? await client.put("burst", "") } }
            }
        }
    }

    /// Retries a step until it succeeds, or the time is over.
    private func insist(for time: Duration = .seconds(1_000), _ step: () async throws -> Void) async throws {
        let end = elapsed + time
        while elapsed < end {
            do {
                return try await step()
            } catch let error as HoldfastError {
                log("the operator tries again: \(error)")
            }
            try await HoldfastClock().sleep(for: .milliseconds(500))
        }
    }

    /// Runs a command on the machine of the script. It may fail.
    private func operate(_ command: @escaping @Sendable (HoldfastClient) async throws -> Void) {
        launchBesideScript { [self] in
            do { try await withClient(command) } catch { log("a command of the operator failed: \(error)") }
        }
    }
}
