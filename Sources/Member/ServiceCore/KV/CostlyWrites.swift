internal import Bytes
internal import Coordination
internal import Determinism
internal import GRPC
internal import MVCC
internal import Reactor
internal import Replica

/// Admits transactions by their cost in steps of the `EntryBudget`.
///
/// A transaction that exceeds the budget is rejected. The transactions of one user also share one budget while they are
/// in the log, and further ones wait here. Otherwise a simple put would wait for all of them. Without authentication,
/// all clients count as one user.
final class CostlyWrites {
    typealias Proposal = (Command) throws(RequestError) -> Void

    /// Transactions with fewer steps never wait.
    private static let stepsMin = 2_000
    /// A cancelled write may still be in the log. Its steps count for twice the time that they take.
    private static let nanosecondsPerCancelledStep = 200

    private struct Write {
        let call: Call
        let user: UserName?
        let steps: Int
        let deadline: Instant
        /// Nil once it is proposed. The command is kept encoded, because it would take several times the memory otherwise.
        var waiting: (encoded: [UInt8], propose: Proposal)?
    }

    /// The writes of one user, oldest first. Those that have ended are skipped.
    private struct Queue {
        let user: UserName?
        var waiting: ArraySlice<RequestID> = []
        var proposed: ArraySlice<RequestID> = []
        /// The steps of the writes that are proposed.
        var steps = 0
        /// No write is proposed before this time, because cancelled writes may still be applied.
        var resumes: Instant?

        func hasRoom(for more: Int) -> Bool { resumes == nil && (steps == 0 || steps + more <= EntryBudget.steps) }
    }

    private unowned let member: ServiceHost
    private var writes: [RequestID: Write] = [:]
    private var queues: [Queue] = []

    init(_ member: ServiceHost) { self.member = member }

    /// Runs `propose` now or in a later turn, or rejects the command.
    func admit(
        _ command: Command, as encoded: [UInt8], _ call: Call, _ propose: @escaping Proposal
    ) throws(RequestError) {
        let steps = try steps(of: command, call)
        guard steps >= Self.stepsMin else { return try propose(command) }
        let user = try member.user(of: call)
        let place = queues.firstIndex { $0.user == user } ?? queues.count
        if place == queues.count { queues.append(Queue(user: user)) }
        var write = Write(call: call, user: user, steps: steps, deadline: member.deadline(of: call))
        if queues[place].waiting.isEmpty, queues[place].hasRoom(for: steps) {
            try propose(command)
            return noteProposed(write, at: place)
        }
        write.waiting = (encoded, propose)
        writes[call.requestID] = write
        queues[place].waiting.append(call.requestID)
    }

    @inline(__always)
    func cancelled(_ call: Call) { if !writes.isEmpty { remove(call) } }

    @inline(__always)
    func endTurn() { if !queues.isEmpty { advance() } }

    private func steps(of command: Command, _ call: Call) throws(RequestError) -> Int {
        if let steps = member.node.state.steps(of: command) { return steps }
        // A retry is not rejected, because the log returns its stored result.
        guard !member.isRetry(call) else { return EntryBudget.steps }
        switch command {
        case .transaction(let transaction), .registry(_, let transaction?):
            // Check the permission first, because the error reveals how many keys a range has.
            try member.requireReadable(transaction, call)
        default: break
        }
        throw RequestError(StoreError.overBudget)
    }

    private func noteProposed(_ write: Write, at place: Int) {
        writes[write.call.requestID] = write
        queues[place].proposed.append(write.call.requestID)
        queues[place].steps += write.steps
    }

    private func remove(_ call: Call) {
        guard let write = writes.removeValue(forKey: call.requestID), write.waiting == nil,
            let place = queues.firstIndex(where: { $0.user == write.user })
        else { return }
        queues[place].steps -= write.steps
        let start = queues[place].resumes ?? member.loop.now
        queues[place].resumes = start + .nanoseconds(write.steps * Self.nanosecondsPerCancelledStep)
    }

    private func advance() {
        for place in queues.indices {
            if let resumes = queues[place].resumes, resumes <= member.loop.now { queues[place].resumes = nil }
            while let id = queues[place].proposed.first, member.pending[id.number] == nil {
                queues[place].proposed.removeFirst()
                queues[place].steps -= writes.removeValue(forKey: id)?.steps ?? 0
            }
            proposeWaiting(at: place)
        }
        queues.removeAll { $0.waiting.isEmpty && $0.proposed.isEmpty && $0.resumes == nil }
    }

    private func proposeWaiting(at place: Int) {
        while let id = queues[place].waiting.first {
            let isLate = writes[id].map { $0.deadline <= member.loop.now } ?? true
            guard isLate || queues[place].hasRoom(for: writes[id]?.steps ?? 0) else { return }
            queues[place].waiting.removeFirst()
            guard var write = writes.removeValue(forKey: id), let (encoded, propose) = write.waiting else { continue }
            write.waiting = nil
            do throws(RequestError) {
                guard !isLate else { throw RequestError(RequestFailureReason.timedOutBeforeHandOver) }
                guard case .success(let command) = Command.decode(encoded[...]) else {
                    throw RequestError(.invalidArgument, "holdfast: a field of the request is too long")
                }
                try propose(command)
                noteProposed(write, at: place)
                member.loop.requestTurn()
            } catch {
                write.call.fail(error)
            }
        }
    }
}
