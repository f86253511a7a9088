package import MVCC

/// A placeholder key below a lock's name. It represents what etcd's clients cannot see: earlier entries of the fenced
/// lock, delays, and a ``Recovery``.
///
/// etcd's clients wait for all keys below the name with a lower create revision. So a stand-in gets a revision of its
/// own, just before one of their keys is created. It exists only while it represents something and one of their keys
/// waits behind it. No client can remove it.
public struct StandIn: Hashable, Sendable {
    public var name: [UInt8]
    /// Its create revision.
    public var token: Int64

    /// Keys of the registries record the stand-ins, because these have no lease by which they could be found.
    public static let records = SystemKeyspace.prefix + Array("stand-in/".utf8)
    /// The second slash keeps clients of 0.3.0 from mistaking a stand-in for a candidate.
    private static let middle = Array("/holdfast/".utf8)
    private static let digitCount = 16

    public var key: [UInt8] {
        let digits = Array(String(token, radix: 16).utf8)
        return name + Self.middle + repeatElement(UInt8(ascii: "0"), count: Self.digitCount - digits.count) + digits
    }

    package var recordKey: [UInt8] { Self.records + key }

    /// The records of the stand-ins in a range of keys.
    package static func records(of range: KeyRange) -> KeyRange {
        let end = range.isSingleKey ? [] : range.isOpenEnded ? KeyRange.prefix(records).end : records + range.end
        return KeyRange(key: records + range.key, end: end)
    }

    /// The error for attaching a stand-in to a lease, whose end would delete it.
    package static let takesNoLease = RegistryError(
        .exists, "this key stands for the holders of a lock, and cannot have a lease")

    public init(_ name: [UInt8], token: Int64) { (self.name, self.token) = (name, token) }

    /// Nil unless the key has the form of a stand-in.
    public init?(key: [UInt8]) {
        let start = key.dropLast(Self.digitCount)
        guard start.suffix(Self.middle.count).elementsEqual(Self.middle),
            let token = Int64(String(decoding: key.suffix(Self.digitCount), as: UTF8.self), radix: 16), token > 0
        else { return nil }
        self.init(Array(start.dropLast(Self.middle.count)), token: token)
        guard self.key == key else { return nil }
    }

    package init?(recordKey key: [UInt8]) {
        guard key.starts(with: Self.records) else { return nil }
        self.init(key: Array(key.dropFirst(Self.records.count)))
    }
}

extension LockView {
    /// Whether a key that is about to be created below the name needs a new stand-in before it.
    ///
    /// - Parameters:
    ///   - isOfLock: whether the key has no value.
    ///   - isOfRecipe: whether the key is known to belong to a lock or an election, which a recovery delays.
    package func needsStandIn(below queue: EtcdLockQueue, isOfLock: Bool, isOfRecipe: Bool) -> Bool {
        let record = table.records[queue.name] ?? LockRecord()
        let last = record.standIns.last?.token ?? 0
        let lock = FencedLockQueue(queue.name).flatMap { isOfLock ? LockName.lock($0) : nil }
        if record.delayedCandidates.hasAny(after: last) { return true }
        if lock != nil, record.entries.contains(where: { $0.line.hasAny(after: last) }) { return true }
        guard record.standIns.isEmpty else { return false }
        return (isOfRecipe && table.recoveryEnd != nil) || !delays(of: .election(queue)).isEmpty
            || lock.map { !delays(of: $0).isEmpty } == true
    }
}
