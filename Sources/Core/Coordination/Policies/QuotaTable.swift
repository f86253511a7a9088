#if Mutations
    internal import Mutations
#endif

internal import Bytes
internal import MVCC

/// The quotas of tenants, and how many bytes each prefix uses. A key counts for every quota whose prefix it has.
public struct QuotaTable: Hashable, Sendable {
    public static let countMax = 4_096

    /// Those of prefixes in ascending order, then those of users.
    public private(set) var quotas: [Quota] = []
    /// For each quota of a prefix, the bytes of its current keys and values. They follow from the store, so no snapshot has them.
    public private(set) var usedBytes: [Int] = []
    /// The same for the number of its keys.
    private var usedKeys: [Int] = []
    private(set) var index = PrefixIndex()
    private var users: [[UInt8]: Int] = [:]

    public init() {}

    public var isEmpty: Bool { quotas.isEmpty }

    /// Calls `body` with the position of each quota whose prefix the key has.
    public func forEach(of key: [UInt8], _ body: (Int) -> Void) { index.forEach(of: key, body) }

    public func position(of user: UserName) -> Int? { users[user.utf8] }

    private static func precedes(_ a: Quota, _ b: Quota) -> Bool {
        a.isOfUser == b.isOfUser ? KeyRange.precedes(a.name, b.name) : b.isOfUser
    }

    /// A new quota of a prefix reads all its keys once.
    mutating func set(_ quota: Quota, in view: StoreView) -> RegistryError? {
        let position = quotas.firstIndex { !Self.precedes($0, quota) } ?? quotas.count
        let exists = position < quotas.count && quotas[position].subject == quota.subject
        switch (exists, quota.hasLimits) {
        case (true, true): quotas[position] = quota
        case (false, false): return RegistryError(.notFound, "\(quota) does not exist")
        case (true, false):
            quotas.remove(at: position)
            guard !quota.isOfUser else { break }
            usedBytes.remove(at: position)
            usedKeys.remove(at: position)
        case (false, true):
            guard quotas.count < Self.countMax else {
                return RegistryError(
                    .limit, "the cluster has its maximum number of quotas", current: Int64(Self.countMax))
            }
            quotas.insert(quota, at: position)
            guard !quota.isOfUser else { break }
            usedBytes.insert(Self.bytes(below: quota.name, in: view), at: position)
            usedKeys.insert(view.count(.prefix(quota.name)), at: position)
        }
        makeIndexes()
        return nil
    }

    private mutating func makeIndexes() {
        index = PrefixIndex(quotas.filter { !$0.isOfUser }.map(\.name))
        users = Dictionary(
            uniqueKeysWithValues: quotas.indices.filter { quotas[$0].isOfUser }.map { (quotas[$0].name, $0) })
    }

    private static func bytes(below prefix: [UInt8], in view: StoreView) -> Int {
        var bytes = 0
        view.scan(.prefix(prefix)) { key, value in
            bytes += key.count + value.count
            return true
        }
        return bytes
    }

    /// Call this after the store was replaced.
    mutating func recount(in view: StoreView) {
        usedBytes = quotas.filter { !$0.isOfUser }.map { Self.bytes(below: $0.name, in: view) }
        usedKeys = quotas.filter { !$0.isOfUser }.map { view.count(.prefix($0.name)) }
    }

    mutating func note(_ change: ChangeSummary, of key: [UInt8]) {
        let keys = (change.current == nil ? 0 : 1) - (change.previous == nil ? 0 : 1)
        let bytes = keys * key.count + (change.current?.valueCount ?? 0) - (change.previous?.valueCount ?? 0)
        index.forEach(of: key) { position in
            usedKeys[position] += keys
            usedBytes[position] += bytes
        }
    }

    /// Whether any quota limits the rate of a write to this key.
    public func limitsRate(of key: [UInt8], _ user: UserName?) -> Bool {
        var isLimited = user.flatMap(position).map { quotas[$0].writesPerSecond > 0 } ?? false
        index.forEach(of: key) { if quotas[$0].writesPerSecond > 0 { isLimited = true } }
        return isLimited
    }

    // MARK: Enforcing

    /// What a command adds, by the position of the quota.
    typealias Growth = [Int: (keys: Int, bytes: Int)]

    /// The error if a command would take a prefix beyond its quota. One that adds nothing is allowed also above the quota.
    ///
    /// The store cannot undo a write, so this is decided before it.
    ///
    /// - Parameters:
    ///   - letsQueuesDrain: whether the marks of a ``QueueKey`` pass, and deletions of single keys free room for their own branch.
    ///   - isExact: whether ``QuotaGrowth`` counts. Otherwise the larger branch of a transaction does.
    func rejection(of command: Command, in view: StoreView, letsQueuesDrain: Bool, isExact: Bool) -> RegistryError? {
        if command.writesOnly(where: { _, put in put.map(hasRoom) ?? true }) { return nil }
        let operations: [MVCC.Operation] =
            switch command {
            case .put(let put): [.put(put)]
            case .transaction(let transaction), .registry(_, let transaction?): [.transaction(transaction)]
            default: []
            }
        func exact(isStrict: Bool) -> Growth {
            QuotaGrowth(of: operations, in: view, index, passesMarks: letsQueuesDrain, isStrict: isStrict).byQuota
        }
        let growths = isExact ? exact(isStrict: false) : oldGrowth(of: operations, in: view, letsQueuesDrain)
        // It only decides whether a command that ends above a quota counts as one that adds nothing.
        lazy var strict = isExact ? exact(isStrict: true) : growths
        for (position, growth) in growths.sorted(by: { $0.key < $1.key }) {
            let quota = quotas[position]
            #if Mutations
                if growth.keys == 1, usedKeys[position] == quota.keys, quota.keys > 0,
                    hasMutation(.acceptsWriteOverQuota)
                {
                    continue
                }
                let keysAfter: Int = usedKeys[position] + growth.keys
                let bytesAfter: Int = usedBytes[position] + growth.bytes
                let hasBytes = quota.bytes == 0 || bytesAfter <= quota.bytes
                if hasBytes, usedKeys[position] < quota.keys, keysAfter > quota.keys, hasMutation(.quotaCountsOneNewKey)
                {
                    continue
                }
            #endif
            if quota.keys > 0, usedKeys[position] + growth.keys > quota.keys, strict[position]?.keys ?? 0 > 0 {
                return RegistryError(.limit, "\(quota) allows \(quota.keys) keys", current: Int64(clamping: quota.keys))
            }
            if quota.bytes > 0, usedBytes[position] + growth.bytes > quota.bytes, strict[position]?.bytes ?? 0 > 0 {
                return RegistryError(
                    .limit, "\(quota) allows \(quota.bytes) bytes", current: Int64(clamping: quota.bytes))
            }
        }
        return nil
    }

    /// Whether the put fits even if its key is new. That needs no look at the store.
    private func hasRoom(forNew put: PutOperation) -> Bool {
        var fits = true
        index.forEach(of: put.key) { position in
            let (keys, bytes) = (quotas[position].keys, quotas[position].bytes)
            if keys > 0, usedKeys[position] >= keys { fits = false }
            if bytes > 0, usedBytes[position] + put.key.count + put.value.count > bytes { fits = false }
        }
        return fits
    }

    // MARK: Snapshots

    func encode() -> [UInt8] {
        var bytes: [UInt8] = []
        for quota in quotas { quota.encode(to: &bytes) }
        return bytes
    }

    /// Call ``recount(in:)`` afterwards.
    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        repeat {
            let quota = try Quota(&reader)
            guard quota.hasLimits, quotas.count < Self.countMax, quotas.last.map({ Self.precedes($0, quota) }) ?? true
            else {
                throw CommandReader.Malformed()
            }
            quotas.append(quota)
        } while !reader.cursor.isAtEnd
        makeIndexes()
    }
}
