internal import ClientCore
internal import EtcdAPI
package import HoldfastAPI
internal import Protobuf
internal import Synchronization

/// Divides work among the workers of a group: each partition has one owner at a time. Get it with
/// ``HoldfastClient/partitions(of:)``.
public struct PartitionGroup: Sendable {
    public let name: String
    let client: HoldfastClient
    /// The number of the worker for which the tables are followed. They then include that worker's tokens. 0 for none.
    var follower: Int64 = 0
    /// The topic and how it is divided, for workers that join a consumer group.
    var consumes: JoinConsumersRequest?

    /// Creates the group unless it exists. An existing one keeps its settings, so a program can call this at every start.
    ///
    /// - Returns: whether this call has created it.
    /// - Throws: ``HoldfastError/Code/exists`` if it exists with another number of partitions.
    @discardableResult
    public func createIfMissing(_ settings: PartitionSettings) async throws(HoldfastError) -> Bool {
        guard try await !create(settings) else { return true }
        let found: Int
        do throws(HoldfastError) { found = Int(try await table().routes.settings.partitions) } catch {
            guard error.kind == .notFound else { throw error }
            return false
        }
        guard found == settings.partitions else {
            throw HoldfastError(
                .exists, .notApplied,
                "group \(name) exists with \(found) partitions, not \(settings.partitions): use that number, or another name"
            )
        }
        return false
    }

    /// Returns false, and changes nothing, if the group exists.
    private func create(_ settings: PartitionSettings) async throws(HoldfastError) -> Bool {
        let record = Key("\0holdfast/partition/\(name)/settings")
        guard let condition = try await client.conditionUnlessExists(record) else { return false }
        var request = ConfigurePartitionsRequest()
        (request.group, request.settings, request.transaction) = (name, settings.message, condition)
        let response: PartitionsResponse = try await client.write(.partitionsConfigure, request)
        return try TxnResponse(attached: response.transaction).succeeded
    }

    /// Creates the group with this number of partitions, unless it exists. The number cannot be changed later.
    @discardableResult
    public func createIfMissing(partitions: Int) async throws(HoldfastError) -> Bool {
        try await createIfMissing(PartitionSettings(partitions: partitions))
    }

    /// Creates the group with this number of partitions, and fails if it exists with another. Its other settings do not change.
    public func configure(partitions: Int) async throws(HoldfastError) {
        try await configure(PartitionSettings(partitions: partitions))
    }

    /// Returns the current owners of all partitions.
    public func table() async throws(HoldfastError) -> PartitionTable {
        var request = PartitionsRequest()
        (request.group, request.member) = (name, follower)
        let response: PartitionTableResponse = try await client.read(.partitionsTable, request)
        return PartitionTable(routes: PartitionRoutes(response), revision: client.revision(response.header))
    }

    fileprivate func tableWhenAvailable() async throws(HoldfastError) -> PartitionTable {
        try await client.whenAvailable { () throws(HoldfastError) in try await table() }
    }

    /// Provides the owners of all partitions, now and after every change, while `body` runs.
    @discardableResult
    public func withTables<Result>(
        isolation: isolated (any Actor)? = #isolation, _ body: (PartitionTables) async throws -> Result
    ) async throws -> Result {
        let fields = follower == 0 ? [] : [(name: PartitionWatch.field, value: "\(follower)")]
        let client = client.withReader
        let table = try await PartitionGroup(name: name, client: client, follower: follower).tableWhenAvailable()
        let keys = KeyRange.prefix(Key(table.routes.prefix))
        return try await client.withWatch(of: keys, after: table.revision, fields: fields) { changes in
            try await body(PartitionTables(group: self, latest: .init(table), changes: changes))
        }
    }

    /// Passes a table to `take` after each change that concerns this worker. The table may be outdated for other
    /// workers and their partitions.
    ///
    /// While a quota rejects the watch, this polls the table once a second instead of failing: a worker that left and
    /// joined again would make all others restart their work.
    func followTables(as member: Int64, _ take: (PartitionTable) -> Void) async throws {
        let own = PartitionGroup(name: name, client: client, follower: member)
        var hasWarned = false
        while true {
            do {
                return try await own.withTables {
                    for try await table in $0 { take(table) }
                }
            } catch let error as HoldfastError {
                guard error.isPassing else { throw error }
                if !hasWarned {
                    client.configuration.log(
                        .warning, "reading the table of group \(name) once a second", ["reason": error.message])
                }
                hasWarned = true
            }
            take(try await own.tableWhenAvailable())
            try await client.pause(for: .seconds(1))
        }
    }
}

extension HoldfastClient {
    public func partitions(of group: String) -> PartitionGroup { PartitionGroup(name: group, client: withoutPrefix) }
}

/// The table of a group, and a new one after each change. Tables whose changes were compacted before they were read are
/// skipped. Use it from one task at a time. A new loop begins with the table at which the last one ended.
public struct PartitionTables: AsyncSequence, Sendable {
    public typealias Element = PartitionTable
    public typealias Failure = HoldfastError

    let group: PartitionGroup
    let latest: Latest
    let changes: WatchEvents

    /// The table to which the next changes apply.
    final class Latest: Sendable {
        private let stored: Mutex<PartitionTable>

        init(_ table: PartitionTable) { stored = Mutex(table) }

        var table: PartitionTable {
            get { stored.withLock { $0 } }
            set { stored.withLock { $0 = newValue } }
        }
    }

    public func makeAsyncIterator() -> Iterator { Iterator(group: group, latest: latest, changes: changes) }

    public struct Iterator: AsyncIteratorProtocol {
        private let group: PartitionGroup
        private let latest: Latest
        private let changes: WatchEvents
        private var isFirst = true

        init(group: PartitionGroup, latest: Latest, changes: WatchEvents) {
            self.group = group
            self.latest = latest
            self.changes = changes
        }

        public mutating func next(isolation: isolated (any Actor)?) async throws(HoldfastError) -> PartitionTable? {
            if isFirst {
                isFirst = false
                return latest.table
            }
            do throws(HoldfastError) {
                return try await nextChange()
            } catch {
                guard error.code == .compacted else { throw error }
                latest.table = try await group.tableWhenAvailable()
                try await changes.reader.resume(after: latest.table.revision)
                return latest.table
            }
        }

        private func nextChange(
            isolation: isolated (any Actor)? = #isolation
        ) async throws(HoldfastError) -> PartitionTable {
            while true {
                let batch = try await changes.reader.next()
                guard !batch.events.isEmpty else { continue }
                var routes = latest.table.routes
                for change in batch.events {
                    switch change {
                    case .put(let keyValue, _): routes.take(keyValue.key.bytes, keyValue.value.bytes)
                    case .deleted(let key, _, _):
                        routes.take(key.bytes, nil)
                    }
                }
                latest.table = PartitionTable(routes: routes, revision: batch.revision)
                return latest.table
            }
        }
    }
}

extension PartitionGroup {
    /// Creates the group, or changes the settings that were assigned to `settings`. The others do not change.
    ///
    /// - Parameter table: the table from which the old settings were read, to replace all of them. If they have changed since,
    ///   the call changes nothing and fails with ``HoldfastError/Code/failedPrecondition``.
    public func configure(
        _ settings: PartitionSettings, replacingThoseOf table: PartitionTable? = nil
    ) async throws(HoldfastError) {
        guard let table else { return try await update(settings.update) }
        var condition = Transaction()
        condition.when(.unchanged(Key("\0holdfast/partition/\(name)/settings"), since: table.revision))
        var request = ConfigurePartitionsRequest()
        request.group = name
        request.settings = settings.message
        request.transaction = condition.request.encoded()
        let response: PartitionsResponse = try await client.write(.partitionsConfigure, request)
        guard try TxnResponse(attached: response.transaction).succeeded else {
            throw HoldfastError(
                .failedPrecondition, .notApplied,
                "the settings of group \(name) have changed since they were read: read them again, and retry"
            )
        }
    }

    package func update(_ update: PartitionUpdateMessage) async throws(HoldfastError) {
        var request = UpdatePartitionsRequest()
        request.group = name
        request.update = update
        _ = try await client.write(.partitionsUpdate, request)
    }

    /// Deletes the group. Fails with ``HoldfastError/Code/taken`` while it has workers.
    public func remove() async throws(HoldfastError) {
        var request = RemovePartitionsRequest()
        request.group = name
        _ = try await client.write(.partitionsRemove, request)
    }
}
