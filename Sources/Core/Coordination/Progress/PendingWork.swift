internal import Bytes
public import MVCC

/// Something for which clients wait. Its value changes with each step of the work, so work that has the same value at two times has not advanced between them.
public enum PendingWork: Hashable, Sendable {
    /// Something that a lease holds, and other clients therefore cannot get.
    public enum Hold: Hashable, Sendable {
        case lock(LockName, token: Int64)
        case membership(group: [UInt8], member: Revision)
        /// By the key that marks the item as taken.
        case item(mark: [UInt8], created: Revision)
    }

    /// The owner of a partition has been asked to release it.
    case handover(group: [UInt8], partition: Int, owner: Revision, epoch: Revision)
    /// The topic has messages that the consumer has not committed.
    case consumer(Topic, name: [UInt8], offset: Int64)
    case hold(Hold, isBroken: Bool)

    /// The process that has the work.
    public struct Holder: Sendable {
        /// Differs each time that a process gets the work.
        public var token: Int64
        public var lease: LeaseID
        /// Its host and process ID, or its own label; empty if the client has sent none.
        public var process: [UInt8] = []
        /// Its name in a group.
        public var member: [UInt8]?
        /// The keys that a user must be able to read in order to see the holder.
        public var range: KeyRange
    }

    public struct Status: Sendable {
        /// Nil for a consumer that no process runs.
        public var holder: Holder?
        /// The messages, requests or items that wait.
        public var waiting = 0
        /// For a handover: the name of the next owner.
        public var successor: [UInt8]?
        /// For a consumer: the token of the last process that has begun with it.
        public var storedToken: Int64 = 0
        /// For a consumer: the offset of the first message that waits, and whether an earlier one was deleted before its commit.
        public var next: (offset: Int64, isAfterGap: Bool) = (0, false)
        /// For a consumer that is a partition of a group.
        public var share: (group: [UInt8], partition: Int, partitions: Int)?
    }

    /// The keys that a user must be able to read in order to see the work.
    public var range: KeyRange {
        switch self {
        case .handover(let group, _, _, _), .hold(.membership(let group, _), _): PartitionGroup.range(of: group)
        case .consumer(let topic, _, _): topic.consumers
        case .hold(.lock(let name, _), _): name.range
        case .hold(.item(let mark, _), _): KeyRange(key: mark)
        }
    }

    /// The queue and the ID of the item that has this mark.
    public static func item(ofMark mark: [UInt8]) -> (queue: [UInt8], id: [UInt8])? {
        guard let item = QueueKey.item(of: mark, .taken), let slash = item.lastIndex(of: UInt8(ascii: "/")) else {
            return nil
        }
        return (Array(item[..<slash]), Array(item[(slash + 1)...]))
    }
}

extension CoordinationState {
    /// Nil if the work has advanced, or nothing waits for it. It takes a few lookups, whatever the size of the store.
    public func status(of work: PendingWork) -> PendingWork.Status? {
        switch work {
        case .handover(let group, let number, let owner, let epoch):
            var blocks = PartitionBlocks(of: group, in: view)
            guard let partition = blocks.partition(number), partition.isRecalled, partition.owner == owner,
                partition.epoch == epoch, let holder = member(owner, of: group), !leases.isBroken(holder.lease)
            else { return nil }
            let successor = partition.next == owner ? nil : member(partition.next, of: group)?.member
            return PendingWork.Status(holder: holder, successor: successor)
        case .consumer(let topic, let name, let offset): return status(ofConsumer: name, of: topic, at: offset)
        case .hold(let hold, let isBroken):
            guard let (holder, waiting) = holder(of: hold), leases.isBroken(holder.lease) == isBroken else {
                return nil
            }
            // The item and the partitions of a broken lease have no worker any more.
            if case .lock = hold, waiting == 0 { return nil }
            return waiting > 0 || isBroken
                ? PendingWork.Status(holder: holder, waiting: waiting) : nil
        }
    }

    /// The process that has stored its token last, as long as the history of the registries has it.
    public func lastHolder(ofConsumer name: [UInt8], of topic: Topic, _ status: PendingWork.Status)
        -> PendingWork.Holder?
    {
        let revision = Revision(status.storedToken)
        guard revision > .zero else { return nil }
        if let share = status.share {
            let block = record(PartitionKeys(share.group).block(of: share.partition), at: revision)
            let partitions = block.flatMap { PartitionBlock($0.value) }?.partitions ?? []
            guard let partition = partitions.dropFirst(share.partition % PartitionBlock.partitionsMax).first else {
                return nil
            }
            return member(partition.owner, of: share.group, at: revision)
        }
        guard let queue = topic.lock(ofConsumer: name), let key = record(queue.key(of: revision.number), at: revision)
        else { return nil }
        return PendingWork.Holder(
            token: revision.number, lease: key.lease, process: FencedLockEntry(key)?.label ?? [], range: queue.range)
    }

    // MARK: Consumers

    private func status(ofConsumer name: [UInt8], of topic: Topic, at offset: Int64) -> PendingWork.Status? {
        let (view, unread) = (view, topic.keptMessages(from: offset, in: view))
        var next: (offset: Int64, isAfterGap: Bool)?
        view.scan(unread) { key, value in
            let first = Topic.offset(inKey: key)
            // Offset 0 stands for the oldest message.
            next = (first, offset > 0 && first - Int64(clamping: TopicMessageHead(value).leftOut) > offset)
            return false
        }
        guard let next, let position = TopicConsumer(name, of: topic, in: view), position.offset == offset else {
            return nil
        }
        var status = PendingWork.Status(
            waiting: view.count(unread), storedToken: position.token, next: next)
        if let queue = topic.lock(ofConsumer: name), let first = locks.firstHolder(of: queue) {
            status.holder = holder(of: first)?.holder
        } else if let (group, number) = Self.share(named: name) {
            var blocks = PartitionBlocks(of: group, in: view)
            guard let partitions = blocks.settings?.partitions, let partition = blocks.partition(number) else {
                return status
            }
            status.share = (group, number, partitions)
            // An owner stores its epoch in the position. A group with this name may be that of another topic.
            if position.token >= partition.epoch.number {
                status.holder = member(partition.owner, of: group)
                status.holder?.token = partition.epoch.number
            }
        }
        if let lease = status.holder?.lease, leases.isBroken(lease) { status.holder = nil }
        return status
    }

    /// The name of a partition's position begins with `GROUP/NUMBER`.
    private static func share(named name: [UInt8]) -> (group: [UInt8], partition: Int)? {
        guard let slash = name.firstIndex(of: UInt8(ascii: "/")) else { return nil }
        let digits = name[(slash + 1)...].prefix { (UInt8(ascii: "0")...UInt8(ascii: "9")).contains($0) }
        guard let number = Int(String(decoding: digits, as: UTF8.self)), number < PartitionLimits.partitionsMax else {
            return nil
        }
        return (Array(name[..<slash]), number)
    }

    // MARK: Holders

    private func holder(of hold: PendingWork.Hold) -> (holder: PendingWork.Holder, waiting: Int)? {
        switch hold {
        case .lock(let name, let token):
            let locks = locks
            guard case (.holds, let lease) = locks.place(of: token, in: name) else { return nil }
            let label = locks.entry(token, in: name)?.label ?? []
            return (
                PendingWork.Holder(token: token, lease: lease, process: label, range: name.range),
                locks.waiterCount(behind: token, in: name)
            )
        case .membership(let group, let number): return member(number, of: group).map { ($0, 0) }
        case .item(let mark, let created):
            guard let key = view.get(mark), key.created == created, let (queue, _) = PendingWork.item(ofMark: mark),
                Self.delayOfHold(mark, of: key.lease, in: view) != nil
            else { return nil }
            // Count only the item IDs that Holdfast generates: other keys below the name may be settings, or other
            // queues.
            let counts = ["", QueueKey.Part.taken.rawValue].map { part in
                view.count(KeyRange(key: queue + "\(part)/t18".utf8, end: queue + "\(part)/t1g".utf8))
            }
            return (
                PendingWork.Holder(
                    token: created.number, lease: key.lease, process: QueueKey.process(inMark: key.value),
                    range: KeyRange(key: mark)),
                max(counts[0] - counts[1], 0)
            )
        }
    }

    /// Nil if the worker has left, or is away.
    private func member(_ number: Revision, of group: [UInt8], at revision: Revision = .zero) -> PendingWork.Holder? {
        guard let key = record(PartitionKeys(group).member(number), at: revision),
            let member = PartitionMember(key.value), !member.isAway
        else { return nil }
        return PendingWork.Holder(
            token: number.number, lease: key.lease, process: member.process, member: member.name,
            range: PartitionGroup.range(of: group))
    }

    private func record(_ key: [UInt8], at revision: Revision) -> KeyValue? {
        (try? view.range(RangeQuery(KeyRange(key: key), revision: revision)))?.keyValues.first
    }
}

extension LockView {
    /// The oldest entry of a lock, which may be a key of etcd's clients.
    func firstHolder(of queue: FencedLockQueue) -> PendingWork.Hold? {
        tickets(in: .lock(queue), atMost: 1).first.map { .lock($0.name, token: $0.ticket.token) }
    }

    /// The entries of a queue that do not hold it, while this one does.
    fileprivate func waiterCount(behind token: Int64, in name: LockName) -> Int {
        guard let record = table.records[name.bytes] else { return 0 }
        let entries = record.entries.reduce(0) { $0 + $1.line.count }
        switch name {
        case .election(let queue): return max(record.keys.count - 1, 0) + (isInLock(token, of: queue) ? entries : 0)
        case .lock(let queue):
            let mode = entry(token, in: name)?.mode ?? .exclusive
            let compatible = record.firstEntry { $0 != mode }.map { queue.count(before: $0.token, in: store) }
            return entries - min(compatible ?? entries, mode.holdersMax) + (isOneLock ? record.lockKeys.count : 0)
        }
    }
}

extension Topic {
    /// The lock that the clients take for a consumer. They escape a percent sign only where two names would share a lock.
    fileprivate func lock(ofConsumer consumer: [UInt8]) -> FencedLockQueue? {
        let (slash, percent) = (Array("%2F".utf8), Array("%25".utf8))
        let isAmbiguous = consumer.indices.contains { index in
            consumer[index...].starts(with: slash) || consumer[index...].starts(with: percent)
        }
        var lock = Array("holdfast/consumers/".utf8) + name + [UInt8(ascii: "/")]
        for byte in consumer {
            switch byte {
            case UInt8(ascii: "/"): lock += slash
            case UInt8(ascii: "%") where isAmbiguous: lock += percent
            default: lock.append(byte)
            }
        }
        return FencedLockQueue(lock)
    }
}
