internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import Synchronization

/// The locks or the election that a call wants to acquire, and how it waits.
package struct Acquisition: Sendable {
    package enum Subject: Sendable {
        case locks([String])
        case election(Key, announcing: Value)
        /// A lock that is a key, as etcd's own clients create it, even if the cluster has fenced locks.
        case keyLock(String)
    }

    package enum Patience: Hashable, Sendable {
        case unlimited
        /// Fails with ``HoldfastError/Code/taken`` instead of waiting.
        case tryOnly
        /// - Parameter namesHolders: whether the error is ``HoldfastError/Code/lockTimeout``.
        case atMost(Duration, namesHolders: Bool = false)

        init(_ limit: Duration?, namesHolders: Bool = false) {
            self = limit.map { .atMost($0, namesHolders: namesHolders) } ?? .unlimited
        }
    }

    package static let locksMax = 16
    static var processLabel: String { "\(ThisProcess.hostName) pid \(ThisProcess.id)" }

    let subject: Subject
    let mode: LockMode
    let patience: Patience
    let label: String
    /// The names of the locks, without duplicates, in the order in which the cluster compares them. Empty for an
    /// election.
    let names: [String]

    package init(
        _ subject: Subject, _ mode: LockMode = .exclusive, _ patience: Patience = .unlimited, label: String = ""
    ) {
        (self.subject, self.mode, self.patience, self.label) = (subject, mode, patience, label)
        names =
            switch subject {
            case .locks(let names): names.count == 1 ? names : Set(names.map { Key($0) }).sorted().map(\.description)
            case .keyLock(let name): [name]
            case .election: []
            }
    }

    var limit: Duration? { if case .atMost(let time, _) = patience { max(time, .zero) } else { nil } }

    /// Descriptions such as `lock jobs`, for messages and as the subjects of cleanups.
    var resources: [String] {
        guard case .election(let election, _) = subject else { return names.map { "lock \($0)" } }
        return ["election \(election)"]
    }

    /// The request without its lease.
    func message(for client: HoldfastClient) -> TakeRequest {
        var request = TakeRequest()
        if case .election(let election, let value) = subject {
            (request.election, request.value) = (client.absolute(election).bytes, value.bytes)
            return request
        }
        request.names = names.map { client.prefix + $0 }
        (request.mode, request.permits) = mode.message
        (request.tryOnly, request.label) = (patience == .tryOnly, label.isEmpty ? Self.processLabel : label)
        return request
    }
}

/// The locks or the leadership of an ``Acquisition``, while its work runs.
package struct Hold: Sendable {
    package let session: Session
    var wanted: Acquisition
    /// In the order of the names.
    package internal(set) var tokens: [FencingToken]
    let writes = ReleaseWrites()

    package var locks: [HeldLock] { zip(wanted.names, tokens).map { HeldLock(name: $0, token: $1, writes: writes) } }

    /// The key that identifies the holder to etcd's clients; nil for fenced locks.
    package var key: Key? {
        switch wanted.subject {
        case .locks: nil
        case .election(let election, _): ElectionCandidate(session: session, election: election).key
        case .keyLock(let name): ElectionCandidate(session: session, election: Key(name)).key
        }
    }

    package func writeOnRelease(_ build: (inout Transaction.Operations) -> Void) { writes.add(build) }
}

/// The operations that a holder has registered for its release.
final class ReleaseWrites: Sendable {
    private let stored = Mutex(Transaction())

    func add(_ build: (inout Transaction.Operations) -> Void) {
        var operations = Transaction.Operations()
        build(&operations)
        // Drop reads, because no caller could receive their results.
        operations.requests.removeAll { if case .range = $0.request { true } else { false } }
        stored.withLock { [operations] in $0.then { $0 = operations } }
    }

    /// Nil if there are none.
    func transaction(for client: HoldfastClient) throws(HoldfastError) -> TxnRequest? {
        let transaction = stored.withLock { $0 }
        for queue in transaction.queues { try queue.check(isOf: client) }
        return transaction.request.success.isEmpty ? nil : transaction.request
    }
}
