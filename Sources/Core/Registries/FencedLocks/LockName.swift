internal import Bytes
public import MVCC

/// A queue in which a lease can have an entry.
public enum LockName: Hashable, Sendable {
    case lock(FencedLockQueue)
    /// The keys of etcd's form below a name: the candidates of an election, and the holder and waiters of a lock of etcd's clients.
    case election(EtcdLockQueue)

    public var bytes: [UInt8] {
        switch self {
        case .lock(let queue): queue.name
        case .election(let queue): queue.name
        }
    }

    /// The keys that a user must be able to read in order to see the queue.
    public var range: KeyRange {
        switch self {
        case .lock(let queue): queue.range
        case .election(let queue): queue.range
        }
    }

    public func fence(_ token: Int64) -> Fence {
        switch self {
        case .lock(let queue): Fence(.hold(queue), token: token)
        case .election(let queue): Fence(.queue(queue.name), token: token)
        }
    }

    /// The key whose value is the ``FencedLockEntry`` with this token. A candidate of etcd's clients has none.
    func entryKey(_ token: Int64) -> [UInt8] {
        switch self {
        case .lock(let queue): return queue.key(of: token)
        case .election(let queue):
            var key = Self.candidates + queue.name
            key.appendBigEndian(token)
            return key
        }
    }

    package static let candidates = SystemKeyspace.prefix + Array("candidate/".utf8)

    /// The reverse of ``entryKey(_:)``; nil for other keys.
    package static func entry(ofKey key: [UInt8]) -> (name: LockName, token: Int64)? {
        if let (queue, token) = FencedLockQueue.place(ofKey: key) { return (.lock(queue), token) }
        guard isCandidate(key) else { return nil }
        let name = Array(key[candidates.count..<(key.count - 8)])
        return (.election(EtcdLockQueue(name)), key.suffix(8).reduce(0) { $0 << 8 | Int64($1) })
    }

    /// Whether the key stores a candidate's entry. It belongs to the candidate's own key, so it needs no permission.
    package static func isCandidate(_ key: [UInt8]) -> Bool {
        key.count >= candidates.count + 8 && key.starts(with: candidates)
    }

    /// The lock whose record has the delays of this queue.
    package var delayed: FencedLockQueue {
        switch self {
        case .lock(let queue): queue
        case .election(let queue): FencedLockQueue(unchecked: Self.electionDelays + queue.name)
        }
    }

    /// With the clients of 0.3.0, an election's winner holds a lock with this prefix. Elections store their delays in
    /// that lock's record.
    public static let electionDelays = Array("holdfast/elections/".utf8)

    /// The queue whose delays have this key; nil for other keys.
    public init?(delayKey key: [UInt8]) {
        guard key.starts(with: FencedLockQueue.delays) else { return nil }
        let name = key.dropFirst(FencedLockQueue.delays.count)
        self =
            name.starts(with: Self.electionDelays)
            ? .election(EtcdLockQueue(Array(name.dropFirst(Self.electionDelays.count))))
            : .lock(FencedLockQueue(unchecked: Array(name)))
    }
}
