internal import Bytes
internal import MVCC

/// Something other than a lease that ends at a moment of cluster time.
public struct Deadline: Hashable, Comparable, Sendable {
    public enum Kind: UInt8, Sendable {
        /// The ``LockDelays`` of the lock with the name.
        case delays = 1
        /// The messages of the topic with the name, which has an age limit.
        case messages = 2
        /// The reservations, blocks and quarantines of the namespace with the name. They end by the time of any entry.
        case names = 3
        case recovery = 4
        /// The next piece of the `Sweep` with the name. It is always due, and the leader finds it by ``CoordinationState/nextSweeps()``.
        case sweep = 5
    }

    public var kind: Kind
    public var name: [UInt8]

    init(_ kind: Kind, _ name: [UInt8] = []) { (self.kind, self.name) = (kind, name) }

    /// The deadline that a put of a registry's key may set.
    init?(of keyValue: KeyValue) {
        let key = keyValue.key
        if key.begins(with: FencedLockQueue.delays) {
            self.init(.delays, Array(key.dropFirst(FencedLockQueue.delays.count)))
        } else if key.last == UInt8(ascii: "s"), let topic = Topic(ofKey: key), key == topic.recordKey {
            self.init(.messages, topic.name)
        } else if let namespace = ClaimName.namespace(ofDueKey: key) {
            self.init(.names, namespace)
        } else if key == Recovery.key {
            self.init(.recovery)
        } else if key.begins(with: Sweep.root) {
            self.init(.sweep, Array(key.dropFirst(Sweep.root.count)))
        } else {
            return nil
        }
    }

    public static func < (a: Self, b: Self) -> Bool {
        a.kind == b.kind ? KeyRange.precedes(a.name, b.name) : a.kind.rawValue < b.kind.rawValue
    }

    /// The time at which the deadline needs an entry, or must be checked again; nil if nothing is left to end.
    ///
    /// - Parameters:
    ///   - logged: the time of the last entry.
    ///   - now: the time that the next one would have.
    ///   - timeOfDay: the time of day at `logged`.
    func next(in store: StoreView, logged: UInt64, now: UInt64, timeOfDay: UInt64?) -> UInt64? {
        switch kind {
        case .delays:
            FencedLockQueue(unchecked: name).delays(in: store).all.map { $0.end(at: logged, timeOfDay: timeOfDay) }
                .min()
        case .messages: Topic(name)?.nextTrim(in: store, at: now)
        case .names: ClaimName.nextEnd(in: name, after: logged, store)
        case .recovery: store.get(Recovery.key).map { Recovery.end(in: $0.value) }
        case .sweep: logged
        }
    }

    /// Ends what is due by the time of the entry.
    fileprivate func changes(in registry: RegistryView) -> [MVCC.Operation] {
        let (time, timeOfDay) = (registry.time, registry.timeOfDay)
        let due = kind == .names ? time : next(in: registry.store, logged: time, now: time, timeOfDay: timeOfDay)
        guard let due, due <= time else { return [] }
        switch kind {
        case .delays:
            let queue = FencedLockQueue(unchecked: name)
            var delays = queue.delays(in: registry.store)
            delays.remove(endedBy: time, timeOfDay: timeOfDay)
            return [queue.storing(delays)]
        case .messages:
            var changes: [MVCC.Operation] = []
            if let topic = Topic(name) { registry.trimNow(topic, nil, &changes) }
            return changes
        case .names: return registry.beginningSweep(ofEndedNamesIn: name)
        case .sweep: return Sweep(named: name)?.changes(in: registry) ?? []
        case .recovery: return registry.endOfRecovery
        }
    }
}

/// Ends something that has a ``Deadline``.
public enum DeadlineCommand: Hashable, Sendable {
    /// From the leader. It changes only what is due by the time of its entry.
    case due(Deadline)
    /// From an operator who knows that the former holders have stopped.
    case finishRecovery

    func decide(in registry: RegistryView) -> RegistryDecision<Void> {
        switch self {
        case .due(let deadline): .done(deadline.changes(in: registry), ())
        case .finishRecovery: .done(registry.endOfRecovery, ())
        }
    }

    func encode(to bytes: inout [UInt8]) {
        guard case .due(let deadline) = self else { return bytes.append(0) }
        bytes.append(deadline.kind.rawValue)
        bytes.appendLengthPrefixed(deadline.name)
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let number = try reader.byte()
        guard let kind = Deadline.Kind(rawValue: number) else {
            guard number == 0 else { throw CommandReader.Malformed() }
            self = .finishRecovery
            return
        }
        self = .due(Deadline(kind, try reader.bytes()))
    }
}
