public import Determinism
internal import Raft
internal import Reactor
public import Replica
public import Storage

/// Collects the replica's input, and steps the replica.
///
///     during a turn:  enqueue, and requests of services
///     at its end:     drainInputs ─► for each input: step ─► the member carries out the effects ─► complete
///                     endTurn
extension ServiceHost {
    // MARK: Collecting

    public func enqueue(completions: [DiskCompletion]) { inputs.completions += completions }

    /// Consecutive messages of one sender become one input.
    public func enqueue(_ message: consuming PeerMessage, from sender: Sender) {
        if inputs.messages.last?.sender == sender {
            inputs.messages[inputs.messages.count - 1].messages.append(message)
        } else {
            inputs.messages.append((sender, [message]))
        }
    }

    public func enqueue(notice: Replica.Input) { inputs.notices.append(notice) }

    public func enqueue(lossOfLeader: Replica.Input) { inputs.lossOfLeader = lossOfLeader }

    /// Several ticks in one turn count as one.
    public func enqueueTick() { inputs.isTickDue = true }

    // MARK: Stepping

    /// Passes the collected input to `body`, which must ``step(_:now:boottime:)`` with it. Call this once in each turn.
    ///
    /// Disk completions come first, because responses wait for them. Ticks come after messages, so that a message that arrived in time counts
    /// before a timeout. Each kind is taken when it is due, so requests that earlier results cause are still part of this turn.
    public func drainInputs(_ body: (Replica.Input) -> Void) {
        if !inputs.completions.isEmpty { body(.disk(inputs.completions.takeAll())) }
        if let loss = inputs.lossOfLeader.take() { body(loss) }
        if !inputs.messages.isEmpty {
            for (sender, messages) in inputs.messages.takeAll() { body(.received(messages, from: sender)) }
        }
        if !inputs.notices.isEmpty {
            for notice in inputs.notices.takeAll() { body(notice) }
        }
        services.lease.proposeRenewals()
        if inputs.hasRequests { body(.requests(inputs.takeRequests())) }
        if inputs.isTickDue {
            inputs.isTickDue = false
            body(.tick)
        }
        if inputs.hasMoreWork {
            inputs.hasMoreWork = false
            body(.proceed)
        }
        if inputs.hasMoreWork || !inputs.completions.isEmpty { loop.requestTurn() }
    }

    /// Steps the replica. The caller carries out the effects, and passes their results to ``complete(_:)``.
    /// If the replica has more work, ``drainInputs(_:)`` continues it.
    public func step(_ input: Replica.Input, now: Instant, boottime: Instant?) -> Replica.Effects {
        checkOpenCalls()
        let effects = node.step(input, now: now, boottime: boottime)
        if effects.hasMoreWork { inputs.hasMoreWork = true }
        for case .configurationChanged(let configuration) in effects.events {
            condition.isLearner = configuration.learners.contains(id)
        }
        readFlags()
        return effects
    }
}
