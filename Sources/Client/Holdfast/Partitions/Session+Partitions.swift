internal import EtcdAPI
internal import HoldfastAPI

extension Session {
    /// Joins a group, and works on every partition that this member gets, until the task is cancelled.
    ///
    /// `work` runs once for each partition, in a task of its own. When the partition has to move, this task is cancelled,
    /// and the partition is released when `work` has returned; the next owner does not start earlier.
    /// If `work` returns before that, it is not started again as long as the partition stays here.
    ///
    /// The cluster rejects writes of `work` once the partition has another owner, as with locks.
    ///
    /// - Parameter owner: describes this member. Its name must be unique in the group.
    ///   If a member with another session has the name, the call waits for the end of that session, at most for the TTL of its own session,
    ///   and then fails with ``HoldfastError/Code/taken``.
    /// - Throws: errors of `work`, after all partitions have been released, and errors of the cluster;
    ///   ``HoldfastError/Code/sessionExpired`` if another client removes this member.
    public func withPartitions(
        of group: PartitionGroup, as owner: PartitionMember,
        _ work: @escaping @Sendable (Partition) async throws -> Void
    ) async throws {
        let name = "the name \(owner.name) in group \(group.name)"
        try names.take(name)
        defer { names.release(name) }
        try await self.work(in: group, as: owner, number: try await join(joining(group, owner), group), work)
    }

    /// After a crash the old session can last longer than its TTL, because a new leader extends leases.
    fileprivate func joinUnlessTaken(_ group: PartitionGroup, as owner: PartitionMember) async throws -> Int64? {
        do {
            return try await join(joining(group, owner), group)
        } catch let error as HoldfastError {
            guard error.code == .taken else { throw error }
            client.configuration.log(.warning, "waiting until the other member with the name \(owner.name) has left")
            return nil
        }
    }

    fileprivate func work(
        in group: PartitionGroup, as owner: PartitionMember, number member: Int64,
        _ work: @escaping @Sendable (Partition) async throws -> Void
    ) async throws {
        do {
            var shift = PartitionWorker(
                group: group, member: member, joining: joining(group, owner), client: client, work: work)
            try await shift.run()
        } catch {
            await leave(group, member)
            throw error
        }
        await leave(group, member)
    }

    private func joining(_ group: PartitionGroup, _ owner: PartitionMember) -> JoinPartitionsRequest {
        var member = PartitionMemberMessage()
        member.memberName = owner.name
        member.weight = UInt32(clamping: owner.weight)
        member.zone = owner.zone
        member.metadata = owner.metadata.bytes
        var request = JoinPartitionsRequest()
        request.group = group.name
        request.member = member
        request.lease = lease.number
        return request
    }

    private func join(_ request: JoinPartitionsRequest, _ group: PartitionGroup) async throws -> Int64 {
        let timeLimit = HoldfastClock().now + timeToLive
        var request = request
        while true {
            try await awaitCleanups(of: "group \(group.name)")
            do throws(HoldfastError) {
                return (try await client.write(.partitionsJoin, request) as PartitionsResponse).member
            } catch {
                // The member may have joined, and would then own partitions without working on them.
                await settle("group \(group.name)", after: error, of: .partitionsJoin, request) {
                    joined throws(HoldfastError) in
                    try await writeInCleanup(.partitionsRelease, leaving(group, joined.member))
                }
                if error.code == .policyRejected, request.member?.knowsRanges == false {
                    request.member?.knowsRanges = true
                    continue
                }
                // A member that lost its session and joins again may still be in the group until the old session has ended.
                guard error.code == .taken, HoldfastClock().now < timeLimit else { throw error }
            }
            try await HoldfastClock().sleep(for: .milliseconds(100))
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

extension PartitionGroup {
    /// Works on every partition that this member gets, until the task is cancelled or `work` throws. It joins again after each lost session,
    /// also through outages, and waits while another member has the name.
    ///
    /// See ``Session/withPartitions(of:as:_:)`` for when `work` runs.
    public func join(
        as member: PartitionMember, timeToLive: Duration = .seconds(10),
        _ work: @escaping @Sendable (Partition) async throws -> Void
    ) async throws {
        try await joinWithSessions(as: member, timeToLive: timeToLive) { partition, _ in try await work(partition) }
    }

    /// The same for work that needs the session.
    package func joinWithSessions(
        as member: PartitionMember, timeToLive: Duration,
        _ work: @escaping @Sendable (Partition, Session) async throws -> Void
    ) async throws {
        try await client.withRenewedSessions(timeToLive: timeToLive) { session in
            var number: Int64?
            while number == nil { number = try await session.joinUnlessTaken(self, as: member) }
            if let number {
                try await session.work(in: self, as: member, number: number) { try await work($0, session) }
            }
        }
    }
}
