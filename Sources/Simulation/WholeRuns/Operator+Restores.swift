internal import Age
internal import BackupArchive
internal import Coordination
internal import EtcdFiles
internal import Holdfast
internal import LinuxSystem
internal import MVCC
internal import Server
internal import ServerConfiguration
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// Restores onto the machines of the lost cluster. Its clients keep running.
extension Operator {
    /// The error of an entry's wall-clock time: twice the tolerance of a leader's clock.
    private static let timeTolerance = Duration.milliseconds(150)
    /// The time limit of the read before a scheduled backup, plus the second by which the backup's time is rounded up.
    private static let proofTime = Duration.seconds(4) + timeTolerance

    func restoreBackups(within time: Duration) async throws {
        var backup = (file: "", history: 0, source: world.history)
        for history in 0..<2 {
            let part = history == 0 ? time / 2 : time / 4
            async let faults: Void = world.injectFaults(for: part)
            if history == 0 || run.choose(below: 2) == 0 {
                try await sleep(for: self.part(of: part))
                backup = (
                    try await commands.saveBackup(of: world.configuration(), world.history), history, world.history
                )
            }
            try await faults
            if history == 1, world.options.has(.forcedCluster) {
                try await forceNewCluster(history: history)
                continue
            }
            try await loseCluster()
            let stored = try StoredBackup(backup.file)
            let file = try RestoreSource(backup.file)
            try await commands.checkStatus(of: backup.file)
            try await commands.tryRestores(of: file, count: 2)
            let token = history == 0 && run.choose(below: 2) == 0 ? nil : "restored-\(history)"
            try await restore(
                file, of: backup.source, token: token, copy(of: stored, history: backup.history, backup.source))
        }
        try await world.injectFaults(for: time / 4)
    }

    /// Forces a new cluster from one member. That member has just served a write, so it has all earlier ones.
    private func forceNewCluster(history: Int) async throws {
        let began = world.elapsed
        try await world.withRecoveredCluster { _ in }
        try await loseCluster()
        let source = world.history
        let last = try await world.forceNewCluster(losingPowerBefore: 1 + run.choose(below: 40))
        let records = try await world.withRecoveredCluster { try await $0.list(.prefix("journal/"), withValues: false) }
        var copy = RecoveredCopy(of: history, at: records.content.map(\.modified).max() ?? .init(0), keys: [:])
        copy.keepsBefore = began
        if let successor = world.history, let last {
            expectOne(of: [source], "the forced cluster") { $0.difference(ofForced: successor, after: last) }
        }
        try await goOn(with: copy, from: [])
    }

    func restoreMoment(within time: Duration) async throws {
        let began = world.elapsed
        try await world.injectFaults(for: time * 3 / 4)
        let revision = try await world.withRecoveredCluster { try await $0.get("any").revision.number }
        let (ended, epoch) = (world.elapsed, Duration.nanoseconds(Clocks.realtime()) - world.elapsed)
        try await sleep(for: .seconds(3))
        try await loseCluster()
        let identities = [world.options.backupIdentity].compactMap(\.self)
        if !identities.isEmpty { try checkEncryption() }
        checkScheduledBackups(since: epoch, identities: identities)
        var chosen: (path: String, target: RecoveryPoint.Target, copy: RecoveredCopy)?
        for _ in 0..<8 {
            let moment = run.choose(below: 4) == 0 ? nil : began + part(of: ended - began)
            let target: RecoveryPoint.Target =
                moment.map { .time(Int64((epoch + $0) / .milliseconds(1))) }
                ?? .revision(Int64(1 + run.choose(below: Int(revision))))
            // A folder may begin later, or have a gap.
            let found = world.memberNames.map { "/\($0)/backups" }.compactMap { path in
                (try? StoredBackup(path, at: target, identities: identities)).map { (path: path, stored: $0) }
            }
            guard let latest = found.map(\.stored.contents.revision.number).max() else { continue }
            world.log("rebuilt \(target) from \(found.count) folders")
            for (path, stored) in found.reversed() {
                var copy = copy(of: stored, history: 0, world.history)
                if case .revision(let wanted) = target, copy.revision.number != wanted {
                    run.violate(.oneState, "a restore to revision \(wanted) has revision \(copy.revision)")
                }
                // A log that ends there lacks the entries that were appended before the time, and committed after it.
                let ends = try RestorableRange.all(at: path, identities: identities).filter { !$0.reachesNext }
                if copy.revision.number != latest, !ends.contains(where: { $0.lastRevision == copy.revision.number }) {
                    run.violate(.oneState, "\(path) gives revision \(copy.revision) for \(target), another \(latest)")
                }
                (copy.keepsBefore, copy.lacksAfter) = (
                    moment.map { $0 - Self.timeTolerance }, moment.map { $0 + Self.timeTolerance }
                )
                workloads.check(copy)
                // Use only a restore that contains the data that the workloads have prepared.
                if copy.keys.keys.contains(where: { $0.bytes.starts(with: "journal/".utf8) }) {
                    chosen = (path, target, copy)
                }
            }
        }
        if let chosen {
            let moment = try RestoreSource(chosen.path, at: chosen.target, identity: identities.first)
            try await commands.checkList(of: chosen.path, identity: identities.first)
            try await commands.tryRestores(of: moment, count: 1)
            try await restore(
                moment, of: world.history, token: run.choose(below: 2) == 0 ? nil : "restored", chosen.copy)
        } else {
            world.startCluster()
            run.setRecovering(false)
        }
        try await world.injectFaults(for: time / 4)
    }

    /// Checks that each scheduled backup has the writes that were acknowledged before its linearizable read.
    private func checkScheduledBackups(since epoch: Duration, identities: [AgeIdentity]) {
        for name in world.memberNames {
            for range in (try? RestorableRange.all(at: "/\(name)/backups", identities: identities)) ?? [] {
                guard let stored = try? StoredBackup(range.path, identities: identities) else { continue }
                var copy = copy(of: stored, history: 0, world.history)
                copy.keepsBefore = .seconds(range.backup.unixSeconds) - epoch - Self.proofTime
                workloads.check(copy)
            }
        }
    }

    private func copy(of stored: StoredBackup, history: Int, _ source: CommittedHistory?) -> RecoveredCopy {
        expectOne(of: [source], "a backup") { $0.difference(ofBackup: stored.contents.state) }
        let all = (try? stored.contents.state.range(RangeQuery(.all, keysOnly: true)))?.keyValues ?? []
        return RecoveredCopy(
            of: history, at: Holdfast.Revision(stored.contents.revision.number),
            keys: Dictionary(uniqueKeysWithValues: all.map { (Key($0.key), Holdfast.Revision($0.modified.number)) }))
    }

    /// - Parameter token: the cluster token; nil keeps the old one, and a member of the old cluster then comes back.
    private func restore(_ backup: RestoreSource, of source: CommittedHistory?, token: String?, _ copy: RecoveredCopy)
        async throws
    {
        let startStray = world.keepStrayCopy(of: world.memberNames[0])
        // If later files are damaged, the restore needs a flag that decides about access.
        let flags = world.user == nil ? ["--allow-no-auth"] : backup.latest == nil ? ["--restore-access"] : []
        let raise: Int64 = commands.pick([0, 0, 1_000, 1 << 41])
        var printed: [UInt64?] = []
        for settings in world.wipeCluster(token: token) {
            printed.append(try await commands.restore(backup, as: settings, flags: flags, raise: raise))
        }
        if token == nil { startStray() }
        world.startCluster()
        try await goOn(with: copy, from: [source])
        guard let id = try? await world.withClient({ try await $0.status().cluster }) else { return }
        commands.require(printed.allSatisfy { $0 == id }, "the restored cluster has the ID \(id), not \(printed)")
    }
}
