internal import Bytes
public import LinuxSystem
public import TLS

/// An attempt to connect to the first address of a destination that accepts.
///
///     looking up ─► connecting ─► over
///
/// The next address is tried when one has failed, or has not responded within `nextAfter` (RFC 8305 §5). If a host's IPv6 address is unreachable, its
/// IPv4 address is used without waiting for a timeout.
public final class DestinationAttempt {
    /// How long to wait for one address before also trying the next.
    static let nextAfter: Duration = .milliseconds(250)

    public struct Options {
        /// The timeout for each address, and for the lookup.
        public var timeout: Duration
        /// A shorter timeout for each address.
        public var addressTimeout: Duration?
        public var limits = ConnectionLimits()
        /// Creates the TLS session of a connection; called once per address. Returns nil for plain TCP.
        public var makeSession: () -> TLSSession? = { nil }
        /// The last known address of the host, used if the name cannot be resolved.
        public var lastKnown: SocketAddress?
        /// Receives the result of a lookup, and returns the addresses to try.
        public var choose: ([SocketAddress]) -> [SocketAddress] = { $0 }
        public var doubtful = DoubtfulAddresses()

        public init(within timeout: Duration) { self.timeout = timeout }
    }

    public let destination: Destination
    private unowned let loop: EventLoop
    private let options: Options
    private var isLookingUp = false
    private var waiting: [SocketAddress] = []
    private var running: [ConnectionAttempt] = []
    private var timer: TimerID?
    private var failure = DestinationError()
    private var decided: ((Result<Connection, DestinationError>) -> Void)?

    init(
        to destination: Destination, on loop: EventLoop, _ options: Options,
        _ decided: @escaping (Result<Connection, DestinationError>) -> Void
    ) {
        self.destination = destination
        self.loop = loop
        self.options = options
        self.decided = decided
        switch destination {
        case .addresses(let addresses):
            invariant(!addresses.isEmpty, "a destination has an address")
            connect(to: addresses)
        case .name(let name, let port): lookUp(name, port)
        }
    }

    /// Cancels the attempt without calling back.
    public func cancel() {
        decided = nil
        stop()
    }

    // MARK: Name lookup

    private func lookUp(_ name: String, _ port: UInt16) {
        failure.hasName = true
        isLookingUp = true
        timer = loop.schedule(after: options.timeout) { [self] in
            timer = nil
            lookupFailed(ResolveError(name, "no response from the DNS server"))
        }
        loop.names.lookUp(name) { [self] result in
            guard isLookingUp else { return }
            switch result {
            case .success([]): lookupFailed(ResolveError(name, "no address"))
            case .success(let hosts):
                isLookingUp = false
                connect(to: options.choose(hosts.map { SocketAddress($0, port: port) }))
            case .failure(let failure): lookupFailed(failure)
            }
        }
    }

    private func lookupFailed(_ reason: ResolveError) {
        isLookingUp = false
        failure.lookup = reason
        connect(to: options.lastKnown.map { [$0] } ?? [])
    }

    // MARK: Connecting

    private func connect(to addresses: [SocketAddress]) {
        var known: Set<SocketAddress> = []
        let unique = addresses.filter { known.insert($0).inserted }
        let doubtful = options.doubtful.addresses
        waiting = unique.filter { !doubtful.contains($0) } + doubtful.filter(known.contains)
        tryNext()
    }

    private func tryNext() {
        stopTimer()
        guard !waiting.isEmpty else {
            if running.isEmpty { end(.failure(failure)) }
            return
        }
        let address = waiting.removeFirst()
        let timeout = min(options.timeout, options.addressTimeout ?? options.timeout)
        running.append(
            loop.connect(to: address, within: timeout, limits: options.limits, tls: options.makeSession()) {
                [self] in tried(address, $0)
            })
        guard !waiting.isEmpty else { return }
        timer = loop.schedule(after: Self.nextAfter) { [self] in
            timer = nil
            tryNext()
        }
    }

    private func tried(_ address: SocketAddress, _ outcome: ConnectOutcome) {
        running.removeAll { $0.address == address }
        switch outcome {
        case .connected(let connection): return end(.success(connection))
        case .refused: failure.attempts.append(.init(address: address, reason: .refused))
        case .timedOut: failure.attempts.append(.init(address: address, reason: .timedOut))
        case .unreachable(let error): failure.attempts.append(.init(address: address, reason: .unreachable(error)))
        }
        tryNext()
    }

    private func end(_ result: Result<Connection, DestinationError>) {
        let callback = decided
        decided = nil
        stop()
        callback?(result)
    }

    private func stop() {
        isLookingUp = false
        stopTimer()
        waiting = []
        let left = running
        running = []
        for attempt in left { attempt.cancel() }
    }

    private func stopTimer() {
        if let timer { loop.cancel(timer) }
        timer = nil
    }
}

/// Addresses of a host that accepted a connection but did not respond correctly. A ``DestinationAttempt`` tries them after all others, in this order.
public struct DoubtfulAddresses: Sendable, ExpressibleByArrayLiteral {
    private static let countMax = 32

    private(set) var addresses: [SocketAddress] = []

    public init() {}
    public init(arrayLiteral addresses: SocketAddress...) { for address in addresses { add(address) } }

    /// Adds the address at the end. Above the limit, the oldest one is removed.
    public mutating func add(_ address: SocketAddress) {
        addresses = addresses.filter { $0 != address }.suffix(Self.countMax - 1) + [address]
    }
}
