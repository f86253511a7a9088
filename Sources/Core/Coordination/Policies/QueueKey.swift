internal import MVCC
internal import OldRules

/// A key with which a worker keeps track of an item `QUEUE/ID`. A worker must write some before it can delete the item,
/// so these keys are exempt from quotas and NOSPACE.
struct QueueKey {
    enum Part: String, CaseIterable {
        case taken = ".taken"
        case attempts = ".attempts"
        case failed = ".failed"
        /// The error of an item that is too large to be moved.
        case reason = ".attempts/failed"
    }

    let part: Part
    /// The size of the item's value.
    private let itemBytes: Int

    /// With these bounds the marks of an item take at most eleven times its size, with an ID counted as at least this long.
    private static let idBytesMin = 16
    private static let markBytesMax = 40
    private static let longMarkBytesMax = 96
    private static let largeItemBytesMin = 256

    /// Nil unless the key belongs to an item that exists.
    init?(_ key: [UInt8], in view: StoreView, allowsShortID: Bool) {
        guard let slash = Self.slashBeforeID(in: key), let found = Self.part(of: key[..<slash]) else { return nil }
        guard allowsShortID || key.count - slash > Self.idBytesMin else { return nil }
        let queue = key[..<slash].dropLast(found.rawValue.utf8.count)
        guard Self.part(of: queue) == nil, let item = view.get(Array(queue + key[slash...])) else { return nil }
        guard found != .reason || item.value.count >= Self.largeItemBytesMin else { return nil }
        (self.part, itemBytes) = (found, item.value.count)
    }

    /// Whether the key says that a worker has an item.
    static func marksTaken(_ key: [UInt8], in view: StoreView) -> Bool {
        QueueKey(key, in: view, allowsShortID: true)?.part == .taken
    }

    /// Whether the key has the name of a `QueueKey`, even if its item is gone.
    static func isOfWorker(_ key: [UInt8]) -> Bool { slashBeforeID(in: key).flatMap { part(of: key[..<$0]) } != nil }

    /// Nil if `item` is not a valid key of an item.
    static func key(_ part: Part, ofItem item: [UInt8]) -> [UInt8]? {
        guard let slash = slashBeforeID(in: item), !isOfWorker(item) else { return nil }
        return Array(item[..<slash]) + part.rawValue.utf8 + item[slash...]
    }

    /// Nil unless the key is that part of an item.
    static func item(of key: [UInt8], _ wanted: Part) -> [UInt8]? {
        guard let slash = slashBeforeID(in: key), part(of: key[..<slash]) == wanted else { return nil }
        let item = Array(key[..<slash].dropLast(wanted.rawValue.utf8.count) + key[slash...])
        return isOfWorker(item) ? nil : item
    }

    private static func slashBeforeID(in key: [UInt8]) -> Int? {
        key.lastIndex(of: UInt8(ascii: "/")).flatMap { key.count - $0 > 1 ? $0 : nil }
    }

    private static func part(of name: ArraySlice<UInt8>) -> Part? {
        Part.allCases.first { name.reversed().starts(with: $0.rawValue.utf8.reversed()) }
    }

    /// Whether the value only says that the item is taken, or counts an attempt.
    func isMark(_ value: [UInt8], mayBeLong: Bool) -> Bool {
        part != .failed && value.count <= (mayBeLong && part == .taken ? Self.longMarkBytesMax : Self.markBytesMax)
    }

    /// The process that the value of a mark names after its first space.
    static func process(inMark value: [UInt8]) -> [UInt8] { Array(value.drop { $0 != UInt8(ascii: " ") }.dropFirst()) }

    /// Whether all puts are marks, or move an item to the failed ones.
    fileprivate static func areAll(
        _ operations: [MVCC.Operation], in view: StoreView, allowsShortID: Bool, mayBeLong: Bool
    ) -> Bool {
        operations.allSatisfy { operation in
            switch operation {
            case .range, .deleteRange: return true
            case .transaction(let nested):
                return areAll(
                    nested.success + nested.failure, in: view, allowsShortID: allowsShortID, mayBeLong: mayBeLong)
            case .put(let put):
                guard !put.ignoresValue, let key = QueueKey(put.key, in: view, allowsShortID: allowsShortID) else {
                    return false
                }
                return key.isMark(put.value, mayBeLong: mayBeLong)
                    || (key.part == .failed && put.value.count <= key.itemBytes)
            }
        }
    }
}

extension CoordinationState {
    /// The number of leases up to which a grant is exempt from a NOSPACE alarm.
    private static let leasesBeyondNoSpaceMax = 65_536

    var letsQueuesDrain: Bool {
        return allows(.queueDraining)
    }

    /// Whether the command empties a queue, or consumes or limits a topic, so that it is executed although the store is full. An operator's alarm stops it nevertheless.
    ///
    /// - Parameter hasID: whether it has a request ID. Without one a grant fails, as etcd's clients expect.
    public func passesNoSpace(_ command: Command, hasID: Bool) -> Bool {
        guard alarms.raised.allSatisfy({ $0.isOwn || $0.alarm.kind != .noSpace }), letsQueuesDrain else { return false }
        return switch command {
        case .grantLease: hasID && leases.count < Self.leasesBeyondNoSpaceMax
        case .transaction(let transaction):
            QueueKey.areAll(
                [.transaction(transaction)], in: view, allowsShortID: allows(.shortQueueIDs),
                mayBeLong: allows(.longMarks))
        case .registry(.topic(.configure(let topic, let retention)), let transaction):
            allows(.promptRetention) && retention.isBounded && transaction?.putCount ?? 0 == 0
                && view.get(topic.recordKey) != nil
        case .registry(.topic(.update(let topic, let update)), nil):
            TopicRecord(of: topic, in: view).map { update.retention(after: $0).isBounded } == true
        case .registry(.hold(.take), _) where leases.count >= Self.leasesBeyondNoSpaceMax: false
        case .registry(let command, let transaction):
            allows(.consumersInFullStore) && transaction?.putCount ?? 0 == 0 && command.isOfConsumer(in: view)
        case .conditional(let conditions, let inner): passesNoSpace(inner, hasID: conditions.operation != nil)
        case .authorised(_, let inner), .attributed(_, let inner): passesNoSpace(inner, hasID: hasID)
        default: false
        }
    }
}
