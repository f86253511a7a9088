internal import Raft

/// A state of the cluster while an action runs: the values behind the numbers of a ``World``.
struct Position {
    private var seats = SIMD8<UInt32>(repeating: 0)
    private(set) var machines = SIMD8<UInt32>(repeating: 0)
    private(set) var inboxes = SIMD8<UInt32>(repeating: 0)
    private(set) var safetyHistory: SafetyHistory
    private var historyNumber: UInt32
    var budget: Budget

    init(_ world: World, _ table: borrowing StateTable) {
        for slot in table.members.indices {
            let seat = table.seats[world[seat: slot]]
            seats[slot] = world[seat: slot]
            machines[slot] = seat.machine
            inboxes[slot] = seat.inbox
        }
        historyNumber = world.safetyHistory
        safetyHistory = table.safetyHistories[world.safetyHistory]
        budget = world.budget
    }

    /// The initial state.
    static func initial(_ table: inout StateTable) throws(Violation) -> World {
        var world = World()
        for slot in table.members.indices {
            world[seat: slot] = table.seat(try table.machine(initially: slot), 0)
        }
        return world
    }

    func world(_ table: inout StateTable) -> World {
        var world = World()
        for slot in table.members.indices { world[seat: slot] = table.seat(machines[slot], inboxes[slot]) }
        world.safetyHistory = historyNumber
        world.budget = budget
        return world
    }

    /// Applies a step to one machine and runs the oracles. Returns the packets that `isHeld` keeps out of the inboxes.
    mutating func apply(
        _ step: UInt32, to slot: Int, _ table: inout StateTable, holding isHeld: (Message.Body) -> Bool
    ) throws(Violation) -> [UInt32] {
        let step = table.steps[Int(step)]
        if let violation = step.violation { throw violation }
        let before = machines[slot]
        machines[slot] = step.machine
        if !step.isPlain || !step.votes.isEmpty {
            let old = safetyHistory
            if !step.isPlain { try Oracle(table, machines).evaluate(slot, from: before, &safetyHistory) }
            for packet in step.votes { try note(table.packets[packet]) }
            let terms = table.members.indices.map { table.facts[Int(machines[$0])].storedTerm }
            safetyHistory.forget(before: terms.min() ?? .zero)
            if safetyHistory != old { historyNumber = table.safetyHistory(safetyHistory) }
        }
        var held: [UInt32] = []
        for packet in step.sent {
            let content = table.packets[packet]
            guard let receiver = table.slot(of: content.to) else { continue }
            if isHeld(content.message.body) {
                held.append(packet)
            } else {
                inboxes[receiver] = table.inbox(inboxes[receiver], adding: packet)
            }
        }
        return held
    }

    private mutating func note(_ packet: Packet) throws(Violation) {
        guard let candidate = packet.vote else { return }
        if let earlier = safetyHistory.note(vote: candidate, of: packet.from, in: packet.message.term) {
            throw Violation(
                .s7, "\(packet.from) votes for \(earlier) and for \(candidate) in term \(packet.message.term.number)")
        }
    }
}

extension Packet {
    /// The candidate that the sender votes for with this packet: itself in a request, the receiver in a reply.
    var vote: MemberID? {
        switch message.body {
        case .requestVote: from
        case .voteReply(granted: true): to
        case .preVote, .preVoteReply, .voteReply(granted: false), .append, .appendAccepted, .appendRejected,
            .heartbeat, .heartbeatReply, .installSnapshot, .snapshotReply, .timeoutNow, .readRequest, .readReply,
            .logLost:
            nil
        }
    }
}
