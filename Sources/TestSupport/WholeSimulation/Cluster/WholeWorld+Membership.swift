internal import Determinism
internal import EtcdAPI
internal import Holdfast
internal import Simulation

/// Changes of the leader and of the members, made as the manual says.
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
            let _: MoveLeaderResponse = try await client.change(.moveLeader, MoveLeaderRequest(targetID: id.number))
            count(.transfersDone)
        }
    }

    /// Removes the member, and adds it again with an empty directory. This goes on after the faults, until it is done.
    func replace(_ member: MemberService, throughLearner: Bool) {
        guard !member.isBeingReplaced else { return }
        member.isBeingReplaced = true
        member.holds += 1
        member.kill()
        operate { [self] client in
            let url = member.peerURL
            func listed() async throws -> Holdfast.Member? { try await client.members().first { $0.peerURLs == [url] } }
            try await insist { if let old = try await listed() { try await client.remove(old.id) } }
            try await insist {
                if try await listed() == nil { try await client.addMember(peerURLs: [url], asLearner: throughLearner) }
            }
            member.wipe()
            (member.joins, member.holds) = (true, member.holds - 1)
            member.start()
            try await insist { if let new = try await listed(), new.isLearner { try await client.promote(new.id) } }
            member.isBeingReplaced = false
            count(.configurationChanges)
        }
    }

    /// Repeats a step until it succeeds.
    private func insist(_ step: () async throws -> Void) async throws {
        while true {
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
