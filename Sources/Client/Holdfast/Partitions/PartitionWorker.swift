internal import Bytes
internal import ClientCore
internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf

/// Runs the work of one worker of a group. It starts the work on each partition that the worker gets, cancels it when
/// the partition is revoked, and then releases the partition.
struct PartitionWorker {
    private enum Event: Sendable {
        case table(PartitionTable)
        case ended(Int)
        case failed(any Error)
        case firstReport
        case released
    }

    /// The maximum number of releases in one request. Each request creates a new table, so only one is in flight at a
    /// time, and the next one carries the releases that came meanwhile.
    private static let releasesInRequestMax = 1_024

    private struct Task {
        let partition: Partition
        /// Finishing this stream cancels the work.
        let recall: AsyncStream<Never>.Continuation
        let holding = Holding()
        var hasEnded = false
        /// Whether the partition was recalled. The cluster may withdraw a recall, but cancelled work does not continue.
        var wasRecalled = false
    }

    let group: PartitionGroup
    let member: Int64
    let client: HoldfastClient
    let work: @Sendable (Partition) async throws -> Void
    private var tasks: [Int: Task] = [:]
    /// The epoch in which each partition was last released. The table reflects a release only later.
    private var released: [Int: Int64] = [:]
    private var unsentReleases: Set<Int> = []
    private var isReleasing = false
    private var table: PartitionTable?
    private var reports = LoadReports {}
    private let name: String
    /// Whether earlier work of this worker may have used the epochs of its partitions.
    private var hasUsedEpochs: Bool

    init(
        group: PartitionGroup, joined: PartitionsResponse, name: String, client: HoldfastClient,
        isResumed: Bool = false,
        work: @escaping @Sendable (Partition) async throws -> Void
    ) {
        self.group = group
        member = joined.member
        self.name = name
        self.client = client
        self.work = work
        hasUsedEpochs = isResumed
    }

    /// Runs until the task is cancelled or something fails.
    mutating func run() async throws {
        let (holding, stop) = (Holding(), AsyncStream.makeStream(of: Void.self))
        async let _ = holding.watch(during: stop.stream) { [group, member] in
            try? await group.followTables(as: member) { if $0.routes.member(member) == nil { holding.lose() } }
        }
        defer { stop.continuation.finish() }
        try await Holding.$current.withValue(holding) { try await follow { stop.continuation.yield() } }
    }

    private mutating func follow(onStop: () -> Void) async throws {
        let (events, reported) = AsyncStream.makeStream(of: Event.self)
        reports = LoadReports { reported.yield(.firstReport) }
        try await withThrowingTaskGroup(of: Void.self) { children in
            let (group, member) = (group, member)
            children.addTask {
                do {
                    try await group.followTables(as: member) { reported.yield(.table($0)) }
                } catch {
                    reported.yield(.failed(error))
                }
            }
            defer {
                children.cancelAll()
                onStop()
            }
            for await event in events {
                switch event {
                case .table(let table):
                    let changed = table.routes.partitions(changedSince: self.table?.routes)
                    self.table = table
                    reports.follow(table.routes.settings)
                    if hasUsedEpochs { renewEpochs(in: table) }
                    for partition in changed { settle(partition, &children, reported) }
                    guard table.routes.member(member) != nil || isSuccessor(in: table) else {
                        throw HoldfastError(
                            .sessionExpired, .notApplied, "this worker was removed from group \(group.name)")
                    }
                case .ended(let partition):
                    invariant(tasks[partition]?.hasEnded == false, "a task stays until its work has ended, once")
                    tasks[partition]?.hasEnded = true
                    settle(partition, &children, reported)
                case .released: isReleasing = false
                case .firstReport:
                    children.addTask { [reports, member] in try? await reports.send(to: group, as: member) }
                case .failed(let error): throw error
                }
                sendReleases(&children, reported)
            }
            throw CancellationError()
        }
    }

    /// Releases the partitions, because a write of the earlier work may still be in flight. The cluster grants them to
    /// this worker again, with new epochs.
    private mutating func renewEpochs(in table: PartitionTable) {
        hasUsedEpochs = false
        for number in 0..<table.count where table.routes[number].owner == member {
            release(number, epoch: table.routes[number].epoch)
        }
    }

    /// Whether this worker still waits for an earlier worker with the same name.
    private func isSuccessor(in table: PartitionTable) -> Bool {
        table.routes.memberNumbers.contains {
            $0 < member && table.routes.member($0)?.memberName == name
        }
    }

    /// Whether this worker has partitions, or some are moving to it. The latter needs a read, because its own watch
    /// does not report them.
    func hasPartitions() async -> Bool {
        guard tasks.isEmpty else { return true }
        let table = try? await HoldfastClient.finishingRequests { () throws(HoldfastError) in try await group.table() }
        return table.map { table in (0..<table.count).contains { table.routes[$0].next == member } } == true
    }

    /// Starts or cancels the work on a partition, or releases the partition, as the table requires.
    private mutating func settle(
        _ number: Int, _ children: inout ThrowingTaskGroup<Void, any Error>, _ reported: AsyncStream<Event>.Continuation
    ) {
        guard let routes = table?.routes else { return }
        let place = routes[number]
        let isMine = place.owner == member
        if let task = tasks[number] {
            let isSame = isMine && place.epoch == task.partition.token.number
            if isSame, !place.isRecalled, !task.wasRecalled { return }
            if !isSame { task.holding.lose() }
            tasks[number]?.wasRecalled = true
            guard task.hasEnded else { return task.recall.finish() }
            tasks[number] = nil
            reports.own(number, epoch: nil)
            if isSame { return release(number, epoch: place.epoch) }
        }
        guard isMine, released[number] != place.epoch else { return }
        // Only a table that was read for this worker has the token as text.
        let token =
            routes.fence(of: number).flatMap { FencingToken($0) }
            ?? FencingToken("partition", Array("\(group.name)/\(number)".utf8), place.epoch)
        let partition = Partition(
            group: group.name, number: number, token: token,
            range: PartitionRange(of: number, routes.shape(of: number)),
            settings: routes.settings, reports: reports)
        guard !place.isRecalled else { return release(number, epoch: place.epoch) }
        begin(partition, &children, reported)
    }

    private mutating func begin(
        _ partition: Partition, _ children: inout ThrowingTaskGroup<Void, any Error>,
        _ reported: AsyncStream<Event>.Continuation
    ) {
        invariant(tasks[partition.number] == nil, "the work on a partition begins after the earlier one has ended")
        invariant(released[partition.number] != partition.token.number, "no work begins in a released epoch")
        invariant(table?.routes[partition.number].owner == member, "work begins only at the owner")
        let (recalled, recall) = AsyncStream.makeStream(of: Never.self)
        let task = Task(partition: partition, recall: recall)
        tasks[partition.number] = task
        reports.own(partition.number, epoch: partition.token.number)
        let (work, holding, client) = (work, task.holding, client)
        children.addTask {
            do {
                try await FencingContext.$current.withValue(
                    FencingContext.current.adding(partition.token, of: client)
                ) {
                    try await Holding.$current.withValue(holding) {
                        try await Self.run(work, on: partition, of: client, until: recalled)
                    }
                }
                reported.yield(.ended(partition.number))
            } catch {
                reported.yield(.failed(error))
            }
        }
    }

    private static func run(
        _ work: @escaping @Sendable (Partition) async throws -> Void, on partition: Partition,
        of client: HoldfastClient,
        until recalled: AsyncStream<Never>
    ) async throws {
        try await withThrowingTaskGroup(of: Bool.self) { race in
            race.addTask {
                try await work(partition)
                return true
            }
            race.addTask {
                for await _ in recalled {}
                return false
            }
            let isDone = try await race.next() ?? false
            race.cancelAll()
            // An error of work that was cancelled does not stop the other partitions.
            guard !isDone, case .failure(let error)? = await race.nextResult(), !(error is CancellationError),
                (error as? HoldfastError)?.kind != .cancelled
            else { return }
            client.configuration.log(
                .warning, "the work on a partition has failed while it was stopped",
                ["partition": "\(partition.number)", "reason": "\(error)"])
        }
    }

    private mutating func release(_ number: Int, epoch: Int64) {
        invariant(tasks[number] == nil, "a partition is released after its work has ended")
        released[number] = epoch
        unsentReleases.insert(number)
    }

    private mutating func sendReleases(
        _ children: inout ThrowingTaskGroup<Void, any Error>, _ reported: AsyncStream<Event>.Continuation
    ) {
        guard !isReleasing, !unsentReleases.isEmpty else { return }
        let numbers = unsentReleases.sorted().prefix(Self.releasesInRequestMax)
        unsentReleases.subtract(numbers)
        isReleasing = true
        var request = ReleasePartitionsRequest()
        (request.group, request.member) = (group.name, member)
        (request.partitions, request.epochs) = (numbers.map { UInt64($0) }, numbers.map { released[$0] ?? 0 })
        children.addTask { [client, request] in
            do {
                try await Self.send(.partitionsRelease, request, by: client)
                reported.yield(.released)
            } catch {
                reported.yield(.failed(error))
            }
        }
    }

    /// Retries a request until the session ends. A release names its epoch, so a second execution changes nothing.
    private static func send<Request>(
        _ method: Method<Request, PartitionsResponse>, _ request: Request, by client: HoldfastClient
    )
        async throws
    {
        var backoff = Backoff()
        while true {
            do throws(HoldfastError) {
                _ = try await client.write(method, request, isIdempotent: true)
                return
            } catch {
                // The partition is released already, or the worker has left the group. The table shows which.
                if error.code == .notOwner { return }
                guard error.isPassing else { throw error }
                try await backoff.pause(after: error)
            }
        }
    }
}
