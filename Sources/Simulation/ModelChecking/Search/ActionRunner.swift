internal import Raft

/// Executes one action of the search. Most actions involve one member; an election involves all.
struct ActionRunner {
    private(set) var position: Position

    init(_ world: World, _ table: borrowing StateTable) { position = Position(world, table) }

    /// Whether the action is within the limits of the scope.
    static func allows(_ action: Action, _ world: World, _ table: borrowing StateTable) -> Bool {
        let scope = table.scope
        return switch action.kind {
        case .propose: world.budget.proposals < scope.proposalsMax
        case .crash: world.budget.crashes < scope.crashesMax
        case .change: !world.budget.hasBegun(change: Int(action.argument))
        case .deliver, .persist, .heartbeat, .timeOut, .elect: true
        }
    }

    /// False if the action leads out of the scope or has no effect of its own.
    mutating func perform(_ action: Action, step: UInt32? = nil, _ table: inout StateTable) throws(Violation)
        -> Bool
    {
        let slot = action.member
        let before = table.facts[Int(position.machines[slot])]
        switch action.kind {
        case .timeOut:
            let requests = try campaign(slot, &table, holding: Self.isPreVote)
            guard requests.isEmpty else { return false }
            if table.scope.votes == .atOnce, role(of: slot, table) == .candidate { return false }
            guard isNews(of: slot, since: before, table) else { return false }
        case .elect:
            guard try elect(slot, by: action.argument, &table) else { return false }
        case .propose, .crash, .change, .deliver, .persist, .heartbeat:
            let step = step ?? table.step(action, on: position.machines[slot])
            // Pre-votes sent here are lost. A leadership transfer needs none: its target starts the election directly.
            _ = try position.apply(step, to: slot, &table, holding: Self.isPreVote)
        }
        switch action.kind {
        case .propose: position.budget.propose()
        case .crash: position.budget.crash()
        case .change: position.budget.begin(change: Int(action.argument))
        case .deliver, .persist, .heartbeat, .timeOut, .elect: break
        }
        let scope = table.scope
        return table.members.indices.allSatisfy {
            let facts = table.facts[Int(position.machines[$0])]
            return facts.term.number <= UInt64(scope.termsMax) && facts.writes <= scope.writesMax
        }
    }

    private func role(of slot: Int, _ table: borrowing StateTable) -> Role {
        table.facts[Int(position.machines[slot])].role
    }

    /// False for a campaign that fails at the pre-votes and spreads no new term. Such a campaign is left out, because pre-votes promise nothing.
    private func isNews(of slot: Int, since before: MachineFacts, _ table: borrowing StateTable) -> Bool {
        let after = table.facts[Int(position.machines[slot])]
        return after.term != before.term || before.role == .leader || after.role == .leader
    }

    // MARK: Elections

    private static func isPreVote(_ body: Message.Body) -> Bool {
        switch body {
        case .preVote, .preVoteReply: true
        case .requestVote, .voteReply, .append, .appendAccepted, .appendRejected, .heartbeat, .heartbeatReply,
            .installSnapshot, .snapshotReply, .timeoutNow, .readRequest, .readReply, .logLost:
            false
        }
    }

    private static func isElection(_ body: Message.Body) -> Bool {
        switch body {
        case .preVote, .preVoteReply, .requestVote, .voteReply: true
        case .append, .appendAccepted, .appendRejected, .heartbeat, .heartbeatReply, .installSnapshot, .snapshotReply,
            .timeoutNow, .readRequest, .readReply, .logLost:
            false
        }
    }

    /// Lets the member's election timeout expire, and delivers its pre-vote requests and their replies. Replies that grant arrive first, rejections
    /// only if the grants were not enough: if a quorum grants, the other replies may arrive too late.
    ///
    /// Returns the held packets that are not pre-vote requests.
    private mutating func campaign(
        _ slot: Int, _ table: inout StateTable, holding isHeld: (Message.Body) -> Bool
    ) throws(Violation) -> [UInt32] {
        let step = table.step(Action(.timeOut, slot), on: position.machines[slot])
        var held = try position.apply(step, to: slot, &table, holding: isHeld)
        let queries = held
        held = []
        var grants: [UInt32] = []
        var rejections: [UInt32] = []
        for query in queries {
            guard case .preVote = table.packets[query].message.body else {
                held.append(query)
                continue
            }
            for response in try deliver(query, &table, holding: isHeld) {
                if case .preVoteReply(granted: true, _) = table.packets[response].message.body {
                    grants.append(response)
                } else {
                    rejections.append(response)
                }
            }
        }
        for response in grants + rejections where role(of: slot, table) == .preCandidate {
            held += try deliver(response, &table, holding: isHeld)
        }
        return held
    }

    /// Delivers a held packet. A packet to a member outside the scope is lost.
    private mutating func deliver(
        _ packet: UInt32, _ table: inout StateTable, holding isHeld: (Message.Body) -> Bool
    ) throws(Violation) -> [UInt32] {
        guard let receiver = table.slot(of: table.packets[packet].to) else { return [] }
        let step = table.step(Action(.deliver, receiver, packet), on: position.machines[receiver])
        return try position.apply(step, to: receiver, &table, holding: isHeld)
    }

    /// Runs a campaign that the votes of exactly these members win. False if it is lost, or won before the last vote.
    private mutating func elect(_ slot: Int, by voters: UInt32, _ table: inout StateTable) throws(Violation) -> Bool {
        let requests = try campaign(slot, &table, holding: Self.isElection)
        for voter in table.members.indices where voters & (1 << UInt32(voter)) != 0 {
            guard role(of: slot, table) == .candidate,
                let request = requests.first(where: { table.packets[$0].to == table.members[voter] })
            else { return false }
            for response in try deliver(request, &table, holding: Self.isElection) {
                _ = try deliver(response, &table, holding: Self.isElection)
            }
        }
        return role(of: slot, table) == .leader
    }
}
