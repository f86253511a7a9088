internal import Raft

/// Checks a requested membership change on the leader and translates it for the consensus core. A pure function of the leader's knowledge.
struct MembershipChangeValidator {
    /// The configuration in force, which is committed and not joint.
    let configuration: Configuration
    let leader: MemberID
    let statuses: [MemberStatus]
    /// Whether an id belonged to a member that was removed.
    let isRemoved: (MemberID) -> Bool
    var rules = MembershipRules.lenient
    /// Whether a member has ever registered.
    var isStarted: (MemberID) -> Bool = { _ in true }
    /// Whether the first member reaches the second; true if that is not known.
    var reaches: (MemberID, MemberID) -> Bool = { _, _ in true }
    var mayLead: (MemberID) -> Bool = { _ in true }

    /// Returns the steps of the change for the consensus core.
    func steps(for change: MembershipChange) throws(MembershipError) -> ConfigurationChange {
        guard !change.steps.isEmpty, change.isInBounds else { throw .malformed }
        var known = configuration
        var steps: [ConfigurationChange.Step] = []
        for step in change.steps {
            try checkStrictly(step, known)
            let translated = try translate(step, known)
            steps.append(translated)
            known = try Self.follow(translated, from: known)
        }
        if known.voters != configuration.voters { try checkHealth(of: known.voters) }
        return ConfigurationChange(steps)
    }

    private func translate(
        _ step: MembershipChange.Step, _ known: Configuration
    ) throws(MembershipError) -> ConfigurationChange.Step {
        switch step {
        case .addVoter(let member, let urls):
            try checkNew(member, urls, known)
            return .addPendingVoter(member, peerURLs: urls)
        case .addLearner(let member, let urls):
            try checkNew(member, urls, known)
            try checkLearners(known)
            return .addLearner(member, peerURLs: urls)
        case .promote(let member):
            guard known.contains(member) else { throw .unknownMember(member) }
            guard known.learners.contains(member) else { throw .notLearner(member) }
            try checkIsInSync(member)
            return .addVoter(member, peerURLs: nil)
        case .remove(let member):
            guard known.contains(member) else { throw .unknownMember(member) }
            return .remove(member)
        case .update(let member, let urls):
            guard known.contains(member) else { throw .unknownMember(member) }
            try checkURLs(urls, of: member, known)
            return .update(member, peerURLs: urls)
        }
    }

    private func checkNew(_ member: MemberID, _ urls: [String], _ known: Configuration) throws(MembershipError) {
        guard member.rawValue != 0 else { throw .memberIsZero }
        // A member that an earlier step of this change removes is still a member when the change starts.
        guard !known.contains(member), !configuration.contains(member) else { throw .alreadyMember(member) }
        guard !isRemoved(member) else { throw .removedBefore(member) }
        try checkURLs(urls, of: member, known)
    }

    private func checkURLs(
        _ urls: [String], of member: MemberID, _ known: Configuration
    ) throws(MembershipError) {
        guard !urls.isEmpty else { throw .noPeerURL(member) }
        for address in known.addresses where address.member != member {
            for url in address.peerURLs where urls.contains(where: { $0.utf8.elementsEqual(url.utf8) }) {
                throw .peerURLTaken(by: address.member)
            }
        }
    }

    /// A quorum of the resulting voters must respond to the leader, or this change could be the last one.
    private func checkHealth(of voters: [MemberID]) throws(MembershipError) {
        let received = voters.filter { $0 == leader || status(of: $0)?.isRecentlyActive ?? false }
        guard 2 * received.count > voters.count else { throw .unhealthy }
        // If this leader is removed, another voter must be able to reach a quorum.
        let canElect = received.contains { next in
            mayLead(next) && 2 * received.count { $0 == next || reaches(next, $0) } > voters.count
        }
        guard voters.contains(leader) || canElect else { throw .unhealthy }
    }

    func status(of member: MemberID) -> MemberStatus? { statuses.first { $0.member == member } }

    private static func follow(
        _ step: ConfigurationChange.Step, from known: Configuration
    ) throws(MembershipError) -> Configuration {
        do throws(ConfigurationError) {
            let joint = try known.enteringJoint(by: ConfigurationChange([step]))
            return try joint.leavingJoint()
        } catch {
            throw MembershipError(error) ?? .malformed
        }
    }
}

/// The checks of `MembershipRules/isStrict`, which count voters like etcd. Pending voters count as voters here.
extension MembershipChangeValidator {
    /// Runs before the step itself is checked, so an unhealthy cluster reports that first.
    func checkStrictly(_ step: MembershipChange.Step, _ known: Configuration) throws(MembershipError) {
        guard rules.isStrict else { return }
        let voters = known.voters + known.pendingVoters
        switch step {
        case .addVoter:
            // Exception for growing from one member to two: etcd's clients start the second member afterwards.
            if !(voters.count == 1 && voters.allSatisfy(hasStarted)) {
                try checkStarted(voters, ofVoters: voters.count + 1)
            }
            try checkAllAreActive(voters)
        case .addLearner: try checkAllAreActive(voters)
        case .remove(let member):
            guard !known.learners.contains(member) else { return }
            let others = voters.filter { $0 != member }
            try checkStarted(others, ofVoters: others.count)
        case .promote, .update: return
        }
    }

    /// Checks whether a learner has caught up enough to become a voter.
    func checkIsInSync(_ learner: MemberID) throws(MembershipError) {
        let status = status(of: learner)
        guard rules.isStrict else {
            guard status?.isCaughtUp ?? false else { throw .notCaughtUp(learner) }
            return
        }
        let last = self.status(of: leader)?.match.position ?? 0
        guard let status, status.isRecentlyActive, status.match.position >= last - last / Self.inSyncShare else {
            throw .notCaughtUp(learner)
        }
    }

    func checkLearners(_ known: Configuration) throws(MembershipError) {
        if let most = rules.learnersMax, known.learners.count >= most { throw .tooManyLearners }
    }

    /// As in etcd, a learner is in sync if it lacks at most this share of the leader's log: a tenth.
    private static let inSyncShare: UInt64 = 10

    private func checkStarted(_ members: [MemberID], ofVoters count: Int) throws(MembershipError) {
        guard members.count(where: hasStarted) >= count / 2 + 1 else { throw .notEnoughStarted }
    }

    private func checkAllAreActive(_ voters: [MemberID]) throws(MembershipError) {
        guard voters.allSatisfy(isRecentlyActive) else { throw .unhealthy }
    }

    private func isRecentlyActive(_ member: MemberID) -> Bool {
        member == leader || status(of: member)?.isRecentlyActive ?? false
    }

    /// A member that responds has started, even if it is not recorded yet.
    private func hasStarted(_ member: MemberID) -> Bool { isStarted(member) || isRecentlyActive(member) }
}
