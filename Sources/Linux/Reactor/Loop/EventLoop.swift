internal import Bytes
public import Determinism
public import LinuxSystem
public import TLS

/// A single-threaded event loop for sockets, timers, signals and work posted by other threads.
///
///     turn:  wait ─► read the clock ─► run posted work, read priority connections
///                 ─► read ordinary connections, lowest debt first, then accept, within a time limit
///                 ─► (timers late? drain priority connections) ─► timers ─► closed connections
///                 ─► end-of-turn hooks ─► one write per connection with output ─► wait
///
/// Not thread-safe: only the thread that calls `run` or `turn` may use the loop, except for `handle`. The loop uses level-triggered epoll and no
/// Swift concurrency: system calls dominate the cost of a request, and this order needs only one read and one write per connection and turn.
public final class EventLoop {
    /// The thread-safe part of the loop.
    public let handle: LoopHandle
    public let limits: LoopLimits
    /// The time at the start of this turn, before any socket was read.
    public private(set) var now: Instant
    public internal(set) var statistics = LoopStatistics()

    let log: (String) -> Void
    let names: NameResolver
    /// Shared by all handlers; holds the result of the last read.
    let readBuffer: UnsafeMutableRawBufferPointer
    var ordinaryReadBytes: Int { min(limits.ordinaryReadBytesMax, limits.readBytesMax) }
    var isLendingReadBuffer = false

    private let clock: LoopClock
    private let poll: EventPoll
    private var registrations: [Registration] = []
    private var lastNumber: UInt32 = 0
    private var timers = TimerTable()
    private var signals: SignalDescriptor?
    private var signalHandler: ((Signal) -> Void)?
    private var endOfTurnHooks: [() -> Void] = []
    private var withOutput: [Connection] = []
    private var closings: [(connection: Connection, reason: CloseReason)] = []
    private var deferred: [() -> Void] = []
    private var priorityConnections: [Connection] = []
    private var readable: [Connection] = []
    private var arriving: [Listener] = []
    private var resting = 0
    private var isStopping = false
    private var wantsTurn = false

    /// `log` receives one line for each problem that an operator should know, such as running out of descriptors. `lookUpName` resolves host names.
    public init(
        clock: LoopClock = .monotonic, limits: LoopLimits = LoopLimits(), log: @escaping (String) -> Void = { _ in },
        lookUpName: @escaping NameLookup = SocketAddress.lookUp
    ) throws(SystemError) {
        self.clock = clock
        self.limits = limits
        self.log = log
        handle = try LoopHandle()
        names = NameResolver(lookUpName, for: handle)
        poll = try EventPoll(eventsMax: limits.eventsPerTurnMax)
        now = clock.read()
        readBuffer = .allocate(byteCount: limits.readBytesMax, alignment: 16)
        _ = try handle.withRawBell { (raw) throws(SystemError) in
            try register(raw, [.readable, .edgeTriggered], .bell)
        }
    }

    deinit {
        // Handlers usually hold a reference to their connection, and the connection to its handler. This breaks the cycle. Other owners see a closed
        // connection.
        for registration in registrations {
            switch registration.source {
            case .none, .bell, .signals: break
            case .listener(let listener): listener.abandon()
            case .attempt(let attempt): attempt.abandon()
            case .connection(let connection): connection.abandon()
            }
        }
        for (connection, _) in closings { connection.abandon() }
        readBuffer.deallocate()
    }
}

// MARK: Running

extension EventLoop {
    /// Runs turns until `stop` is called. Writes the output of the last turn as far as the kernel accepts it.
    public func run() throws(SystemError) {
        isStopping = false
        defer { handle.releaseThread() }
        while !isStopping { try turn() }
    }

    /// Makes `run` return after the current turn.
    public func stop() { isStopping = true }

    /// Makes the next turn start without waiting, for work that is done in slices.
    public func requestTurn() { wantsTurn = true }

    /// Calls the hook in every turn after all input is handled and before output is written.
    public func onEndOfTurn(_ hook: @escaping () -> Void) { endOfTurnHooks.append(hook) }

    /// Runs one turn. Waits for events until the next timer is due, but no longer than `longest`.
    public func turn(waitingAtMost longest: Duration? = nil) throws(SystemError) {
        handle.adoptCurrentThread()
        let count = try poll.wait(milliseconds: waitMilliseconds(longest))
        statistics.turns += 1
        now = clock.read()
        for position in 0..<count {
            let (events, data) = poll.event(position)
            dispatch(events, data)
        }
        serveOrdinary()
        runTimers()
        deliverClosings()
        for hook in endOfTurnHooks { hook() }
        flushOutput()
    }

    /// Runs the work that other threads have posted. Each turn does this.
    public func runPosted() { for work in handle.takePosted() { work() } }

    /// Reads the clock, for callers that need a newer time than `now`. Does not change `now`.
    public func readClock() -> Instant { clock.read() }

    /// Reads priority connections until they have no more input or the clock passes `deadline`.
    ///
    /// The loop calls this before it runs late timers. Do not call it from `received`: it would overwrite the buffer that holds the received bytes.
    public func drainPriorityConnections(until deadline: Instant) {
        invariant(!isLendingReadBuffer, "sockets are not drained while a handler holds the read buffer")
        var pending = priorityConnections
        while !pending.isEmpty {
            pending.removeAll { !$0.readOnce() }
            if readClock() >= deadline { return }
        }
    }

    /// Reads ordinary connections and accepts new ones within the time limit. The remaining ones are ready again in the next turn, and then have a
    /// lower debt than those that were read in this turn.
    private func serveOrdinary() {
        for connection in readable { connection.settleDebt(at: now) }
        if readable.count > 1 { readable.sort { $0.isServed(before: $1) } }
        let (deadline, heavyDeadline) = (now + limits.ordinaryInputFor, now + limits.heavyInputFor)
        var time = readable.isEmpty ? now : clock.read()
        for (place, connection) in readable.enumerated() {
            // The first connection is always read, so every turn makes progress.
            if place > 0, time >= (connection.isHeavy ? heavyDeadline : deadline) { break }
            time = connection.readOrdinary(inTurn: statistics.turns, from: time)
        }
        readable.removeAll(keepingCapacity: true)
        for listener in arriving { listener.acceptWaiting(until: heavyDeadline) }
        arriving.removeAll(keepingCapacity: true)
    }

    private func waitMilliseconds(_ longest: Duration?) -> Int32 {
        let isBusy = wantsTurn || !withOutput.isEmpty || !closings.isEmpty || !deferred.isEmpty
        wantsTurn = false
        if isBusy { return 0 }
        var wait = longest
        if let due = timers.nextDue() {
            // `now` was read at the start of the turn; the wait starts now.
            let untilDue = max(due - clock.read(), .zero)
            wait = min(wait ?? untilDue, untilDue)
        }
        guard let wait else { return -1 }
        // Rounded up: if the loop woke up a fraction of a millisecond early, it would spin until the timer is due.
        let (seconds, attoseconds) = wait.components
        guard seconds < 1_000_000 else { return 1_000_000_000 }
        return Int32(seconds) * 1000 + Int32((attoseconds + 999_999_999_999_999) / 1_000_000_000_000_000)
    }

    private func runTimers() {
        if let due = timers.nextDue(), now > due + limits.lateAfter {
            statistics.lateTurns += 1
            drainPriorityConnections(until: readClock() + limits.drainFor)
        }
        // Runs at most the current number of timers: a timer that schedules another one immediately must not block the turn.
        for _ in 0..<timers.count {
            guard let action = timers.popDue(by: now) else { return }
            action()
        }
    }

    private func deliverClosings() {
        deliverClosed()
        if !deferred.isEmpty {
            var actions: [() -> Void] = []
            swap(&actions, &deferred)
            for action in actions { action() }
        }
    }

    /// Calls `closed` for closed connections, in order. This frees their resources, which can take long if many close at once. Connections beyond the
    /// time limit wait for the next turn.
    private func deliverClosed() {
        guard !closings.isEmpty else { return }
        let deadline = clock.read() + limits.closingFor
        // Only the current ones, because a handler may close more connections.
        var delivered = 0
        for _ in 0..<closings.count {
            let (connection, reason) = closings[delivered]
            delivered += 1
            connection.deliverClosed(reason)
            if clock.read() >= deadline { break }
        }
        closings.removeFirst(delivered)
    }

    private func flushOutput() {
        guard !withOutput.isEmpty else { return }
        var flushed: [Connection] = []
        swap(&flushed, &withOutput)
        for connection in flushed { connection.flush() }
        // Reuses the array's capacity, unless a callback has already started a new list.
        if withOutput.isEmpty {
            flushed.removeAll(keepingCapacity: true)
            swap(&flushed, &withOutput)
        }
    }
}

// MARK: Timers

extension EventLoop {
    /// Runs the action once, in the first turn after that instant of the loop's clock.
    @discardableResult
    public func schedule(at due: Instant, _ action: @escaping () -> Void) -> TimerID {
        timers.set(due: due, every: nil, action)
    }

    /// Runs the action once after the delay. The delay starts now, not at the start of the turn: a timeout set at the end of a long turn, or before
    /// the first one, would otherwise expire too early.
    @discardableResult
    public func schedule(after delay: Duration, _ action: @escaping () -> Void) -> TimerID {
        timers.set(due: clock.read() + delay, every: nil, action)
    }

    /// Runs the action periodically, first after one period. Several missed periods cause one run.
    @discardableResult
    public func scheduleRepeating(every period: Duration, _ action: @escaping () -> Void) -> TimerID {
        invariant(period > .zero, "a repeating timer has a period")
        return timers.set(due: clock.read() + period, every: period, action)
    }

    public func cancel(_ timer: TimerID) { timers.cancel(timer) }
}

// MARK: Sockets

extension EventLoop {
    /// Listens for connections, with TLS if a context is given. With `allowsPlain`, each peer chooses whether to use TLS. The callback sets the
    /// handler of each accepted connection; a connection without a handler is closed.
    public func listen(
        on address: SocketAddress, limits: ConnectionLimits = ConnectionLimits(), tls: TLSContext? = nil,
        allowsPlain: Bool = false, _ accepted: @escaping (Connection) -> Void
    ) throws(SystemError) -> Listener {
        try Listener(Socket.listen(on: address), on: self, limits, tls: tls, allowsPlain: allowsPlain, accepted)
    }

    /// Connects and calls back once with the result, never from inside this call. The callback must set the connection's handler. With TLS, the
    /// callback runs before the handshake has finished; if the handshake fails, the connection closes.
    @discardableResult
    public func connect(
        to address: SocketAddress, within timeout: Duration, limits: ConnectionLimits = ConnectionLimits(),
        tls: TLSSession? = nil,
        _ decided: @escaping (ConnectOutcome) -> Void
    ) -> ConnectionAttempt {
        ConnectionAttempt(to: address, within: timeout, on: self, limits, tls: tls, decided)
    }

    /// Connects to the first address of a destination that accepts, and calls back once with the result, never from inside this call. Host names are
    /// resolved without blocking the loop. The callback must set the connection's handler.
    @discardableResult
    public func connect(
        to destination: Destination, _ options: DestinationAttempt.Options,
        _ decided: @escaping (Result<Connection, DestinationError>) -> Void
    ) -> DestinationAttempt {
        DestinationAttempt(to: destination, on: self, options, decided)
    }

    /// Calls the handler for these signals from now on. Call this once per loop; see `SignalDescriptor` for when.
    public func onSignals(_ wanted: [Signal], _ handler: @escaping (Signal) -> Void) throws(SystemError) {
        invariant(signals == nil, "a loop takes its signals once")
        let descriptor = try SignalDescriptor(wanted)
        _ = try descriptor.withRaw { (raw) throws(SystemError) in try register(raw, .readable, .signals) }
        signals = consume descriptor
        signalHandler = handler
    }

    /// Closes all listeners, attempts and connections. Handlers are called in the next turn.
    public func closeAll() {
        for registration in registrations {
            switch registration.source {
            case .none, .bell, .signals: break
            case .listener(let listener): listener.close()
            case .attempt(let attempt): attempt.cancel()
            case .connection(let connection): connection.closeForgettingInput()
            }
        }
    }
}

// MARK: Internal interface for listeners, attempts and connections

extension EventLoop {
    /// Watches a descriptor and returns the number of the registration.
    func register(_ raw: Int32, _ interest: EventPoll.Events, _ source: EventSource) throws(SystemError) -> UInt32 {
        let row = FileDescriptor.index(of: raw)
        while registrations.count <= row { registrations.append(Registration()) }
        lastNumber &+= 1
        try poll.add(raw, interest, data: Registration.eventData(number: lastNumber, raw: raw))
        registrations[row] = Registration(number: lastNumber, source: source)
        return lastNumber
    }

    func changeInterest(_ raw: Int32, _ number: UInt32, _ interest: EventPoll.Events) {
        poll.modify(raw, interest, data: Registration.eventData(number: number, raw: raw))
    }

    func unregister(_ raw: Int32) {
        poll.remove(raw)
        registrations[FileDescriptor.index(of: raw)] = Registration()
    }

    func addToFlush(_ connection: Connection) { withOutput.append(connection) }

    /// Reserves a place for one more resting connection. Returns false if the limit is reached.
    func mayRest() -> Bool {
        guard resting < limits.restingMax else { return false }
        resting += 1
        return true
    }

    func hasRested() { resting -= 1 }

    func addToClosings(_ connection: Connection, _ reason: CloseReason) { closings.append((connection, reason)) }

    /// Runs the action in this turn after the timers, or else in the next turn, which then starts without waiting.
    func `defer`(_ action: @escaping () -> Void) { deferred.append(action) }

    func setPriority(_ connection: Connection, _ isPriority: Bool) {
        if isPriority {
            priorityConnections.append(connection)
        } else {
            priorityConnections.removeAll { $0 === connection }
        }
    }

    private func dispatch(_ events: EventPoll.Events, _ data: UInt64) {
        let row = Int(data & 0xFFFF_FFFF)
        let registration = registrations[row]
        guard registration.number == UInt32(data >> 32) else {
            statistics.staleEvents += 1
            return
        }
        switch registration.source {
        case .none: break
        case .bell: runPosted()
        case .signals: takeSignals()
        case .listener(let listener): arriving.append(listener)
        case .attempt(let attempt): attempt.decide()
        case .connection(let connection): if connection.isReady(events) { readable.append(connection) }
        }
    }

    private func takeSignals() {
        do throws(SystemError) {
            while let signal = try signals?.next() { signalHandler?(signal) }
        } catch {
            log("cannot read signals: \(error)")
        }
    }
}
