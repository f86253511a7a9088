public import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
public import ServiceCore

/// A call of Wait or Take that waits until its entries are granted.
struct LockWait {
    let call: Call
    /// The locks, for which the call waits one after the other.
    let names: [LockName]
    let token: Int64
    /// The response of a Take. Its log entry is already applied, so the call succeeds whatever ends the wait.
    var taken: (response: TakeResponse, replay: Outcome.Replay)?
    var timer: TimerID?

    init(_ call: Call, _ names: [LockName], token: Int64) { (self.call, self.names, self.token) = (call, names, token) }
}

/// The index of the calls that wait for locks.
struct LockWaits {
    fileprivate var calls: [RequestID: LockWait] = [:]
    fileprivate var queues = QueueWaiters()
    /// The deadlocks after the changes up to a position.
    fileprivate var found: (position: LockChanges.Position, deadlocks: [Deadlock]) = (LockChanges.Position(), [])
}

extension FencedLocksService {
    /// Responds once all entries are granted, or one is gone.
    func wait(_ wait: LockWait) throws(RequestError) {
        let state = member.node.state
        for name in wait.names {
            switch state.locks.standing(of: wait.token, in: name) {
            case .holds: continue
            case .gone: return finish(wait, isHeld: false)
            case .waits:
                if waits.calls[wait.call.requestID] == nil { try add(wait) }
                return waits.queues.enter(wait.call.requestID, for: wait.token, in: name, state)
            }
        }
        finish(wait, isHeld: true)
    }

    /// Waits for the entries at most for this time.
    func wait(_ wait: LockWait, milliseconds: UInt64) {
        let (id, limit) = (wait.call.requestID, member.loop.now + .milliseconds(min(milliseconds, 1 << 32)))
        var wait = wait
        wait.timer = member.loop.schedule(at: min(limit, wait.call.deadline ?? limit)) { [unowned self] in
            waits.calls[id]?.timer = nil
            if let wait = waits.calls[id] { finish(wait, isHeld: false) }
        }
        do throws(RequestError) { try self.wait(wait) } catch { end(wait, error) }
    }

    private func add(_ wait: LockWait) throws(RequestError) {
        try member.beginWait(of: wait.call, for: .lock, reading: wait.names.map(\.range)) { [unowned self] reason in
            if let error = reason.error { end(wait, error) } else { forget(wait) }
        }
        waits.calls[wait.call.requestID] = wait
    }

    private func forget(_ wait: LockWait) {
        if let timer = wait.timer { member.loop.cancel(timer) }
        guard waits.calls.removeValue(forKey: wait.call.requestID) != nil else { return }
        waits.queues.remove(wait.call.requestID)
        member.endWait(of: wait.call)
    }

    func finish(_ wait: LockWait, isHeld: Bool) {
        guard isHeld else {
            let reason = "the lock request with token \(wait.token) was released, or its lease expired"
            return end(wait, RequestError(RegistryError(.staleToken, reason)))
        }
        forget(wait)
        guard var taken = wait.taken else { return wait.call.respond(HoldfastResponse.headerAlone(member.header())) }
        (taken.response.held, taken.response.header) = (true, member.header())
        wait.call.respond(taken.response.encoded(), again: taken.replay)
    }

    private func end(_ wait: LockWait, _ error: RequestError) {
        forget(wait)
        guard let (response, replay) = wait.taken else { return wait.call.fail(error) }
        wait.call.respond(response.encoded(), again: replay)
    }

    /// Ends the calls that no longer wait, after everything that the turn has applied.
    package func endTurn() {
        guard !waits.queues.isEmpty else { return }
        for decision in waits.queues.advance(member.node.state) {
            guard let wait = waits.calls[decision.id] else { continue }
            do throws(RequestError) { try self.wait(wait) } catch { end(wait, error) }
        }
    }
}

extension ServiceHost {
    /// The current deadlocks. Many waiters ask for them, so they are searched only after a change.
    public var deadlocks: [Deadlock] {
        let (service, changes) = (services.find(FencedLocksService.self), node.state.lockTable.changes)
        if changes.since(service.waits.found.position)?.isEmpty != true {
            service.waits.found = (changes.end, node.state.locks.deadlocks)
        }
        return service.waits.found.deadlocks
    }

    /// For the simulation: nil at the end of each turn, unless a call that waits for a lock was overlooked.
    package var overlookedLockToken: Int64? {
        [services.find(FencedLocksService.self).waits.queues, services.find(EtcdLocksService.self).waiters.queues]
            .compactMap { $0.isEmpty ? nil : $0.overlookedToken(in: node.state) }.min()
    }
}
