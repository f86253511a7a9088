internal import Coordination
internal import MVCC

/// The three limits of a store (quota, memory and disk), and the rule that they share. All figures are computed from
/// the state, and none from the size of the process.
///
/// A write that fits is admitted. A write that would fit without the history waits for a compaction. Only the others
/// fail. So that writes seldom wait, the older half of the history is compacted when 80 % of a limit is used.
package struct StoreRoom {
    enum Kind: String {
        case quota, memory
        /// The disk limit rejects no writes here. A member whose disk is full reports that itself, and the other
        /// members continue.
        case disk
    }

    /// One limit, and its usage.
    package struct Space {
        let kind: Kind
        package var limit = unlimited
        /// What no compaction frees.
        var live = 0
        /// What a compaction of the users' keys frees, and one of the registries' keys.
        var history = (users: 0, registries: 0)
        /// By how much the workers of queues may exceed the limit.
        package var reserve = 0

        /// Stands for no limit, and is low enough that sums do not overflow.
        static let unlimited = Int.max / 4

        package var used: Int { live + history.users + history.registries }

        var isNearlyFull: Bool { live >= limit / 5 * 4 }

        /// The NOSPACE alarm is raised only while this is true, and cleared when it no longer is.
        var isFull: Bool { live >= limit / 10 * 9 }

        /// A little history stays until a write needs its room, so that watchers can continue in a store that is nearly full.
        /// The limit of the disk shrinks when other programs fill it, and a little history does not help against that.
        fileprivate var wantsCompaction: Bool {
            used >= limit / 5 * 4 && used - live > max(limit / 32, kind == .disk ? live / 8 : 0)
        }
    }

    enum Admission: Equatable {
        case admitted
        /// The write waits until a compaction or earlier writes have ended.
        case waits
        case noSpace(Kind)
    }

    package private(set) var quota = Space(kind: .quota)
    /// The limit for one copy of the state. The store's share of the memory has room for two.
    package private(set) var memory = Space(kind: .memory)
    private(set) var disk = Space(kind: .disk)
    /// The free room of the space that has the least.
    private var free = Space.unlimited
    /// The room needed by admitted writes that still wait for the log.
    var inFlight = 0

    subscript(kind: Kind) -> Space {
        switch kind {
        case .quota: quota
        case .memory: memory
        case .disk: disk
        }
    }

    mutating func set(quota: Space, memory: Space, disk: Space) {
        (self.quota, self.memory, self.disk) = (quota, memory, disk)
        free = min(quota.limit - quota.used, memory.limit - memory.used, disk.limit - disk.used)
    }

    /// Whether a write fits without a compaction or a reserve.
    @inline(__always)
    func fits(_ need: Int) -> Bool { need &+ inFlight <= free }

    func admission(of need: Int, usesReserve: Bool) -> Admission {
        var admission = Admission.admitted
        for space in [quota, memory, disk] {
            let left = space.limit + (usesReserve ? space.reserve : 0) - need
            let lasting = space.live
            if lasting > left {
                if space.kind != .disk { return .noSpace(space.kind) }
            } else if space.used + inFlight > left {
                admission = .waits
            }
        }
        return admission
    }

    /// The space whose history should be compacted now.
    ///
    /// - Parameters:
    ///   - need: the room that the first waiting write needs; nil if none waits.
    ///   - knowsQuota: whether the quota is the cluster's. That of a follower may be lower until it has learned the
    ///     leader's.
    @inline(__always)
    func crowded(for need: Int?, knowsQuota: Bool) -> Space? {
        func isCrowded(_ space: Space) -> Bool {
            space.wantsCompaction || need.map { space.used > space.live && space.used + $0 > space.limit } == true
        }
        if knowsQuota || need != nil, isCrowded(quota) { return quota }
        return isCrowded(memory) ? memory : isCrowded(disk) ? disk : nil
    }
}

extension StoreRoom {
    /// - Parameter compactsKeys: whether the history of the users' keys may be compacted to make room. That of the
    ///   registries always may, because no client can compact it.
    mutating func measure(
        _ state: CoordinationState, quotaBytes: Int?, memoryBytes: Int, diskBytes: Int?, requestBytesMax: Int,
        compactsKeys: Bool
    ) {
        let (view, counted) = (state.storedView, state.memory)
        let versions = (users: view.historyBytes - view.registryHistoryBytes, registries: view.registryHistoryBytes)
        // The list of the last revision's changes stays after any compaction.
        let freesUsers =
            compactsKeys && !state.isMigrating
            && (versions.users > 0 || view.compacted < view.revision || !view.isSwept)
        let freesRegistries =
            !state.isMigrating && (versions.registries > 0 || view.registriesCompacted < view.revision || !view.isSwept)
        func space(_ kind: Kind, _ limit: Int?, used: Int, _ users: Int, _ registries: Int) -> Space {
            let limit = min(limit ?? .max, Space.unlimited)
            let history = (users: freesUsers ? users : 0, registries: freesRegistries ? registries : 0)
            return Space(
                kind: kind, limit: limit, live: used - history.users - history.registries, history: history,
                reserve: limit / 16)
        }
        var quota = space(
            .quota, quotaBytes, used: view.liveBytes + view.historyBytes + counted.audit, versions.users,
            versions.registries)
        quota.reserve += requestBytesMax
        let (total, store) = (counted.total, counted.store)
        var memory = space(.memory, memoryBytes / 2, used: total, store.history, store.registryHistory)
        // A deletion is never rejected, so its memory must be available. If deleting all keys needs more than the
        // second copy, reserve that instead.
        memory.live += max(store.deletion - memory.live, 0) / 2
        // A snapshot is smaller than its state in memory.
        set(
            quota: quota, memory: memory,
            disk: space(.disk, diskBytes, used: total, store.history, store.registryHistory))
    }
}
