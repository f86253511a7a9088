internal import Raft

/// Replays a path of actions and describes each action and the members that it changed.
///
/// The script is the portable form of a path. Each word is one action: `t1` is the election timeout of member 1, `e1.23` its election by the
/// votes of members 2 and 3, `d2.0` the delivery of the first packet in the inbox of member 2, `w3` a completed write on the disk of member 3,
/// `p1` a proposal, `h1` heartbeats, `m1.0` the first membership change of the scope, and `c2` a crash.
struct Replay {
    private var table: StateTable
    private var world: World
    private var script: [String] = []
    private(set) var lines: [String] = []
    private(set) var violation: Violation?

    init(_ scope: Scope) throws(Violation) {
        table = StateTable(scope)
        world = try Position.initial(&table)
    }

    /// The script of a path whose actions use the numbers of another state table. The last action is included but not executed.
    static func script(of path: [Action], in table: StateTable) -> String {
        guard var replay = try? Replay(table.scope) else { return "" }
        for action in path.dropLast() {
            guard let word = replay.word(action, of: table), replay.take(word) else { break }
        }
        let last = path.last.flatMap { replay.word($0, of: table) }
        return (replay.script + [last ?? ""]).joined(separator: " ")
    }

    /// False if the word names no action that is possible now.
    mutating func take(_ word: String) -> Bool {
        guard let action = action(word), ActionRunner.allows(action, world, table) else { return false }
        script.append(word)
        lines.append("\(script.count). \(words(action))")
        let before = machines
        do throws(Violation) {
            var runner = ActionRunner(world, table)
            guard try runner.perform(action, &table) else {
                script.removeLast()
                lines.removeLast()
                return false
            }
            world = runner.position.world(&table)
            for (old, new) in zip(before, machines) where old != new {
                lines.append("      " + Words.of(table.machines[new]))
            }
        } catch {
            violation = error
            lines.append("      \(error)")
        }
        return true
    }

    /// The word for an action that uses the numbers of another state table.
    private func word(_ action: Action, of other: borrowing StateTable) -> String? {
        let member = action.member + 1
        switch action.kind {
        case .deliver:
            let packet = other.packets[action.argument]
            let place = inbox(action.member).firstIndex { table.packets[$0] == packet }
            return place.map { "d\(member).\($0)" }
        case .persist: return "w\(member)"
        case .propose: return "p\(member)"
        case .heartbeat: return "h\(member)"
        case .timeOut: return "t\(member)"
        case .elect:
            let voters = table.members.indices.filter { action.argument & (1 << UInt32($0)) != 0 }
            return "e\(member)." + voters.map { "\($0 + 1)" }.joined()
        case .change: return "m\(member).\(action.argument)"
        case .crash: return "c\(member)"
        }
    }

    private var machines: [UInt32] {
        table.members.indices.map { table.seats[world[seat: $0]].machine }
    }

    private func inbox(_ slot: Int) -> [UInt32] { table.inboxes[table.seats[world[seat: slot]].inbox] }

    private func action(_ word: String) -> Action? {
        let halves = word.dropFirst().split(separator: ".", omittingEmptySubsequences: false)
        guard let letter = word.first, let first = halves.first, let member = Int(first), halves.count <= 2,
            table.members.indices.contains(member - 1)
        else { return nil }
        let slot = member - 1
        let argument = halves.count == 2 ? halves[1] : nil
        switch (letter, argument) {
        case ("t", nil): return Action(.timeOut, slot)
        case ("w", nil): return Action(.persist, slot)
        case ("p", nil): return Action(.propose, slot)
        case ("h", nil): return Action(.heartbeat, slot)
        case ("c", nil): return Action(.crash, slot)
        case ("e", let voters?):
            let digits = voters.compactMap(\.wholeNumberValue)
            guard digits.count == voters.count, digits.allSatisfy({ table.members.indices.contains($0 - 1) })
            else { return nil }
            return Action(.elect, slot, digits.reduce(0) { $0 | 1 << UInt32($1 - 1) })
        case ("d", let place?):
            guard let place = Int(place), inbox(slot).indices.contains(place) else { return nil }
            return Action(.deliver, slot, inbox(slot)[place])
        case ("m", let change?):
            guard let change = UInt32(change), table.scope.changes.indices.contains(Int(change)) else { return nil }
            return Action(.change, slot, change)
        default: return nil
        }
    }

    private func words(_ action: Action) -> String {
        let member = table.members[action.member]
        switch action.kind {
        case .deliver:
            let packet = table.packets[action.argument]
            return "\(packet.from) to \(packet.to): \(Words.of(packet.message))"
        case .persist: return "\(member)'s disk has done its oldest write"
        case .propose: return "\(member) is given a command"
        case .heartbeat: return "\(member) sends heartbeats"
        case .timeOut: return "\(member) has received nothing for an election timeout"
        case .elect:
            let voters = table.members.filter { action.argument & (1 << UInt32($0.rawValue - 1)) != 0 }
            return "\(member) is elected by \(voters.map(\.description).joined(separator: " "))"
        case .change: return "\(member) is given change \(action.argument) of the membership"
        case .crash: return "\(member) crashes and starts again"
        }
    }
}

/// Descriptions of messages and members, for paths.
enum Words {
    static func of(_ message: Message) -> String { "[\(message.term.number)] \(of(message.body))" }

    private static func of(_ body: Message.Body) -> String {
        switch body {
        case .preVote(let index, let term): "pre-vote? last=\(index.position):\(term.number)"
        case .preVoteReply(let granted, let campaign):
            "pre-vote \(granted ? "granted" : "rejected") for term \(campaign.number)"
        case .requestVote(let index, let term, let isTransfer):
            "vote? last=\(index.position):\(term.number)\(isTransfer ? " transfer" : "")"
        case .voteReply(let granted): "vote \(granted ? "granted" : "rejected")"
        case .append(let append):
            "append after \(append.previousIndex.position):\(append.previousTerm.number)"
                + " commit=\(append.commit.position)" + append.entries.map { " \(of($0))" }.joined()
        case .appendAccepted(let match): "accepted match=\(match.position)"
        case .appendRejected(let rejection):
            "rejected after \(rejection.previousIndex.position)"
                + " hint=\(rejection.hintIndex.position):\(rejection.hintTerm.number)"
        case .heartbeat(let commit, _, _): "heartbeat commit=\(commit.position)"
        case .heartbeatReply(let round): "heartbeat reply round=\(round)"
        case .installSnapshot(let chunk, _): "snapshot \(chunk.metadata.index.position)"
        case .snapshotReply(let index, _, let offset): "snapshot \(index.position) wants offset=\(offset)"
        case .timeoutNow: "timeout now"
        case .readRequest(let reads): "read index? \(reads.count)"
        case .logLost(let end): "log lost, ends with \(end.index.position):\(end.term.number)"
        case .readReply(let reads, _): "read index for \(reads.count)"
        }
    }

    static func of(_ entry: Entry) -> String {
        let place = "\(entry.index.position):\(entry.term.number)"
        return switch entry.kind {
        case .noOperation: place
        case .command: place + "*"
        case .configuration: place + "(\(Configuration(decoding: entry.payload).map(of) ?? "?"))"
        }
    }

    static func of(_ configuration: Configuration) -> String {
        func list(_ members: [MemberID]) -> String { members.map(\.description).joined(separator: " ") }
        let outgoing = configuration.isJoint ? " and \(list(configuration.outgoing))" : ""
        let learners = configuration.learners.isEmpty ? "" : ", learners \(list(configuration.learners))"
        return list(configuration.voters) + outgoing + learners
    }

    static func of(_ machine: Machine) -> String {
        let node = machine.node
        let vote = node.hardState.vote.map { " vote=\($0)" } ?? ""
        let log = machine.log.map { " \(of($0))" }.joined()
        let waiting = machine.pending.isEmpty ? "" : " (\(machine.pending.count) writes outstanding)"
        return "\(node.id): \(node.role) term=\(node.term.number)\(vote) commit=\(node.commitIndex.position)"
            + " log:\(log.isEmpty ? " -" : log)\(waiting)"
    }
}
