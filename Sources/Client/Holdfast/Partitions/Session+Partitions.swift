internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf

extension Session {
    /// Joins a group, and works on every partition that this worker gets, until the task is cancelled.
    ///
    /// `work` runs once for each partition, in a task of its own. When the partition has to move, this task is
    /// cancelled, and the partition is released when `work` has returned; the next owner does not start earlier. If
    /// `work` returns before that, it is not started again as long as the partition stays here.
    ///
    /// The cluster rejects writes of `work` once the partition has another owner, as with locks.
    ///
    /// - Parameters:
    ///   - owner: describes this worker. Its name must be unique in the group. If a worker with another session has the
    ///     name, the call waits for the end of that session, at most for the TTL of its own session, and then fails
    ///     with ``HoldfastError/Code/taken``.
    ///   - grace: the time from ``Partition/isStopping`` to the cancellation of `work`, for a last checkpoint. A loss
    ///     cancels it at once.
    /// - Throws: errors of `work`, after all partitions have been released, and errors of the cluster;
    ///   ``HoldfastError/Code/sessionExpired`` if another client removes this worker.
    public func withPartitions(
        of group: PartitionGroup, as owner: PartitionMember, grace: Duration = .zero,
        _ work: @escaping @Sendable (Partition) async throws -> Void
    ) async throws {
        let name = "the name \(owner.name) in group \(group.name)"
        try names.take(name)
        defer { names.release(name) }
        try await whileAlive {
            let joined = try await join(joining(group, owner), group, waitsForName: true)
            var worker = PartitionWorker(group: group, joined: joined, name: owner.name, client: client) { partition in
                try await partition.stop.run(grace: grace) { try await work(partition) }
            }
            do {
                try await worker.run()
            } catch {
                await leave(group, joined.member)
                throw error
            }
        }
    }

    /// Joins the group. If another worker has the name, this one joins as its successor.
    func joinOrSucceed(_ group: PartitionGroup, as owner: PartitionMember) async throws
        -> (member: PartitionMember, joined: PartitionsResponse)
    {
        var request = joining(group, owner)
        var backoff = Backoff()
        while true {
            do {
                return (owner, try await join(request, group, waitsForName: false))
            } catch let error as HoldfastError {
                guard error.code == .taken else { throw error }
            }
            if request.wait {
                try await backoff.pause()
            } else {
                client.configuration.log(
                    .warning, "waiting until the other worker with the name \(owner.name) has left")
            }
            request.wait = true
        }
    }

    /// Runs the worker until the task is cancelled or the lease ends, and then leaves. An outage only interrupts the
    /// work.
    ///
    /// - Parameter rejoinTime: how long the partitions are kept for the name after a cancellation.
    fileprivate func work(
        in group: PartitionGroup, as owner: PartitionMember, joined: PartitionsResponse, rejoinTime: Duration,
        beforeResuming: () async throws -> Void, _ work: @escaping @Sendable (Partition, Session) async throws -> Void
    ) async throws {
        let member = joined.member
        var hasPartitions = false
        do {
            try await resuming { session, isResumed in
                if isResumed { try await beforeResuming() }
                var worker = PartitionWorker(
                    group: group, joined: joined, name: owner.name, client: client, isResumed: isResumed
                ) { try await work($0, session) }
                do {
                    try await worker.run()
                } catch {
                    if rejoinTime > .zero, Task.isCancelled, session.clock.isAlive {
                        hasPartitions = await worker.hasPartitions()
                    }
                    throw error
                }
            }
        } catch {
            if hasPartitions { await latest.keepPartitions(of: member, joining(group, owner), for: rejoinTime) }
            if latest.clock.isAlive { await latest.leave(group, member) }
            throw error
        }
    }

    /// Keeps the partitions for a restart, by adding a successor that is marked as away. If that fails, the partitions
    /// go to the other workers at once.
    private func keepPartitions(of member: Int64, _ joining: JoinPartitionsRequest, for time: Duration) async {
        do throws(HoldfastError) {
            try await HoldfastClient.finishingRequests { () throws(HoldfastError) in
                var request = joining.ifPresent(member)
                request.lease = try await client.grantLease(timeToLive: time).id.number
                request.wait = true
                request.member?.isAway = true
                _ = try await client.write(.partitionsJoin, request)
            }
        } catch {
            client.configuration.log(
                .warning, "cannot keep the partitions for a restart: they go to the other workers",
                ["group": joining.group, "error": error.message])
        }
    }

    private func joining(_ group: PartitionGroup, _ owner: PartitionMember) -> JoinPartitionsRequest {
        var member = PartitionMemberMessage()
        member.memberName = owner.name
        member.weight = UInt32(clamping: owner.weight)
        member.zone = owner.zone
        member.metadata = owner.metadata.bytes
        member.knowsRanges = true
        member.process = Acquisition.processLabel
        var request = JoinPartitionsRequest()
        request.group = group.name
        request.member = member
        request.lease = lease.number
        return request
    }

    private func join(_ request: JoinPartitionsRequest, _ group: PartitionGroup, waitsForName: Bool) async throws
        -> PartitionsResponse
    {
        guard var consuming = group.consumes else {
            return try await join(.partitionsJoin, request, group, waitsForName: waitsForName)
        }
        (consuming.group, consuming.member) = (request.group, request.member)
        (consuming.lease, consuming.wait) = (request.lease, request.wait)
        return try await join(.partitionsConsume, consuming, group, waitsForName: waitsForName)
    }

    private func join<Request>(
        _ method: Method<Request, PartitionsResponse>, _ request: Request, _ group: PartitionGroup, waitsForName: Bool
    ) async throws -> PartitionsResponse {
        let timeLimit = HoldfastClock().now + timeToLive
        var backoff = Backoff()
        while true {
            try await awaitCleanups(of: "group \(group.name)")
            do throws(HoldfastError) {
                return try await client.write(method, request)
            } catch {
                // The worker may have joined, and would then own partitions without working on them.
                await settle(["group \(group.name)"], after: error, of: method, request) {
                    joined throws(HoldfastError) in
                    try await writeInCleanup(.partitionsRelease, leaving(group, joined.member))
                }
                // A worker that lost its session and joins again may still be in the group until the old session has
                // ended.
                guard error.code == .taken, waitsForName, HoldfastClock().now < timeLimit else { throw error }
            }
            try await backoff.pause()
        }
    }

    private func leave(_ group: PartitionGroup, _ member: Int64) async {
        await giveUp("group \(group.name)", .partitionsRelease, leaving(group, member))
    }

    private func leaving(_ group: PartitionGroup, _ member: Int64) -> ReleasePartitionsRequest {
        var request = ReleasePartitionsRequest()
        request.group = group.name
        request.member = member
        request.leave = true
        return request
    }
}

extension JoinPartitionsRequest {
    /// Makes the request conditional on the worker's presence, so that a delayed request cannot bring back a worker
    /// that has left.
    func ifPresent(_ member: Int64) -> Self {
        var (request, condition) = (self, Transaction())
        let key =
            Array("\0holdfast/partition/\(group)/member/".utf8) + withUnsafeBytes(of: member.bigEndian, Array.init)
        condition.when(.exists(Key(key)))
        request.transaction = condition.request.encoded()
        return request
    }
}

extension PartitionGroup {
    /// Works on every partition that this worker gets, until the task is cancelled or `work` throws. It joins again
    /// after each lost lease.
    ///
    /// An outage cancels `work`, but the worker stays in the group. When the cluster is back, it gets its partitions
    /// again, with new tokens.
    ///
    /// While another worker has the name, this one waits, and then gets the other's partitions. So a process that
    /// crashes keeps its partitions if it is back before its old session has expired.
    ///
    /// See ``Session/withPartitions(of:as:grace:_:)`` for when `work` runs.
    ///
    /// - Parameters:
    ///   - rejoinTime: after a cancellation the partitions wait this long for a worker with the same name, before they
    ///     go to the others. It is rounded up to the TTL of a lease.
    ///   - grace: the time from ``Partition/isStopping`` to the cancellation of `work`, for a last checkpoint. A loss
    ///     cancels it at once.
    public func join(
        as member: PartitionMember, timeToLive: Duration = .seconds(10), rejoinWithin rejoinTime: Duration = .zero,
        grace: Duration = .zero, _ work: @escaping @Sendable (Partition) async throws -> Void
    ) async throws {
        try await joinWithSessions(as: member, timeToLive: timeToLive, rejoinWithin: rejoinTime) { partition, _ in
            try await partition.stop.run(grace: grace) { try await work(partition) }
        }
    }

    /// Joins the group in the same way, for work that needs the session.
    package func joinWithSessions(
        as member: PartitionMember, timeToLive: Duration, rejoinWithin rejoinTime: Duration = .zero,
        _ work: @escaping @Sendable (Partition, Session) async throws -> Void
    ) async throws {
        try await stay(timeToLive: timeToLive, rejoinTime: rejoinTime) { session in
            // Check the permission first: a worker that cannot read the table would only make the others move their
            // partitions.
            _ = try await table()
            return try await session.joinOrSucceed(self, as: member)
        } work: {
            try await work($0, $1)
        }
    }

    /// - Parameter enter: runs for each lease, and joins with it.
    func stay(
        timeToLive: Duration, rejoinTime: Duration = .zero,
        enter: (Session) async throws -> (member: PartitionMember, joined: PartitionsResponse),
        beforeResuming: () async throws -> Void = {},
        work: @escaping @Sendable (Partition, Session) async throws -> Void
    ) async throws {
        try await client.repeatingAfterLoss {
            try await client.withLease(timeToLive: timeToLive) { session in
                async let _ = session.endAtSetBack()
                try await session.explainingLoss {
                    let (member, joined) = try await session.whileAlive { try await enter(session) }
                    try await session.work(
                        in: self, as: member, joined: joined, rejoinTime: rejoinTime, beforeResuming: beforeResuming,
                        work)
                }
            }
        }
    }
}
