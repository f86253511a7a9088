internal import Age
internal import BackupArchive
internal import Bytes
internal import Coordination
internal import EtcdFiles
internal import Holdfast
internal import Identifiers
internal import LinuxSystem
internal import MVCC
internal import Observability
internal import Server
internal import ServerCommands
internal import ServerConfiguration
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// The backup that `snapshot restore` is asked to read, and its contents as the members' code reads them.
struct RestoreSource {
    /// The path, and the flags that say how to read it.
    let arguments: [String]
    /// The backup's contents; nil if it cannot be read.
    let stored: StoredBackup?
    let isMoment: Bool
    /// The latest states in the backup's directory; nil if those files cannot be read.
    let latest: [CoordinationState]?

    init(_ path: String, at target: RecoveryPoint.Target? = nil, identity: AgeIdentity? = nil, skipsHash: Bool = false)
        throws
    {
        let identities = [identity].compactMap(\.self)
        let moment: [String] =
            switch target {
            case .time(let time): ["--to-time=\(Timestamp(millisecondsSince1970: time).text)"]
            case .revision(let revision): ["--to-revision=\(revision)"]
            case .latest, nil: []
            }
        arguments = try [path] + moment + (identity?.flags() ?? []) + (skipsHash ? ["--skip-hash-check"] : [])
        let chosen = target ?? (StoredBackup.hasScheduledBackups(path) ? .latest : nil)
        let stored =
            if let chosen { try? StoredBackup(path, at: chosen, identities: identities) } else {
                try? StoredBackup(path, .init(hash: skipsHash ? .ignored : .required), identities: identities)
            }
        (self.stored, isMoment) = (stored, chosen != nil)
        latest = stored.flatMap {
            RecoveryPoint.latestStates(
                after: $0.contents.state, of: $0.contents.clusterID, around: path, identities: identities)
        }
    }

    /// The exit code that the manual promises.
    fileprivate func exitCode(with flags: [String], raise: Int64) -> Int32 {
        let keepsRevisions = flags.contains("--keep-revisions")
        if keepsRevisions, raise > 0 || flags.contains("--expire-leases") { return 2 }
        if flags.contains("--keep-registries"), flags.contains("--drop-registries") { return 2 }
        guard let state = stored?.contents.state else { return 1 }
        if keepsRevisions, latest?.contains(where: { $0.revision > state.revision }) != false { return 1 }
        guard latest == nil else { return 0 }
        // The later files are unreadable, so the restore cannot know which access was revoked, and needs a flag.
        return flags.contains(state.auth.isEnabled ? "--restore-access" : "--allow-no-auth")
            || (!state.auth.isEnabled && !isMoment) ? 0 : 1
    }

    /// The notes about later changes that the command can print, and whether it must print each.
    fileprivate func notes(about state: CoordinationState, restoredAs auth: AuthStore) -> [(text: String, isDue: Bool)]
    {
        let (ends, gainsLogins) = (latest ?? [], auth.isEnabled && !state.auth.isEnabled)
        let hasOtherUsers = ends.contains { $0.auth.users != auth.users || $0.auth.roles != auth.roles }
        let hasOtherPolicies = ends.contains {
            $0.quotas.quotas != state.quotas.quotas
                || $0.audit.ranges.map(\.settings) != state.audit.ranges.map(\.settings)
        }
        return [
            ("quotas or audited ranges were changed", hasOtherPolicies),
            ("authentication was enabled after this moment", gainsLogins),
            ("users or roles differ from the latest ones", state.auth.isEnabled && hasOtherUsers),
            ("deleted users: ", !gainsLogins && state.auth.users.contains { auth[$0.name] == nil }),
        ]
    }

    /// A violation in the users and roles of the restored cluster, if there is one.
    fileprivate func problem(with auth: AuthStore, of moment: AuthStore, flags: [String]) -> String? {
        let ends = (latest ?? []).map(\.auth)
        if ends.contains(where: { $0.revokedCount > auth.revokedCount }) { return "accepts a revoked certificate" }
        if flags.contains(moment.isEnabled ? "--restore-access" : "--allow-no-auth") {
            return (auth.isEnabled, auth.users, auth.roles) == (moment.isEnabled, moment.users, moment.roles)
                ? nil : "has other users than it was asked for"
        }
        if auth.isEnabled != (moment.isEnabled || ends.contains(where: \.isEnabled)) {
            return "has the wrong authentication"
        }
        guard auth.isEnabled else { return nil }
        if moment.isEnabled, !auth.allowsNoMore(than: moment) { return "has access from after its moment" }
        let staysAway = ends.allSatisfy { end in
            !end.isEnabled
                || (auth.allowsNoMore(than: end) && auth.users.allSatisfy { end[$0.name]?.credential == $0.credential })
        }
        return staysAway ? nil : "has access that was taken away"
    }
}

/// The subcommands of `snapshot`. Call these from the run's script, whose machine has the files.
extension CommandRunner {
    /// Runs `snapshot save` until it succeeds, and returns the path of the backup.
    func saveBackup(of cluster: HoldfastClient.Configuration, _ history: CommittedHistory?) async throws -> String {
        let path = "/backup-\(run.choose(below: .max))"
        let plain = run.world.options.backupIdentity == nil ? [] : ["--recipient=none"]
        while true {
            let committed = history?.keys.last ?? 0
            let result = try await execute("snapshot save", [path, "--timeout=10s"] + plain + cluster.flags())
            if result.code == 0 {
                let revision = try StoredBackup(path).contents.revision.number
                require(revision >= committed, "a backup at revision \(revision) lacks revision \(committed)", result)
                return path
            }
            try await sleep(for: .milliseconds(500))
        }
    }

    /// Runs `snapshot restore` for one member, and checks what it prints.
    ///
    /// - Returns: the ID of the new cluster; nil if the command has failed as expected.
    @discardableResult
    func restore(_ source: RestoreSource, as settings: ServerSettings, flags: [String] = [], raise: Int64 = 0)
        async throws -> UInt64?
    {
        let (cluster, code) = (settings.initialCluster, source.exitCode(with: flags, raise: raise))
        let member = try memberFlags(of: settings)
        let existed = try Directory.exists(settings.dataDirectory)
        let result = try await expect(
            code, "snapshot restore",
            source.arguments + member + flags + (raise > 0 ? ["--bump-revision=\(raise)"] : []))
        guard code == 0, let backup = source.stored?.contents else {
            let exists = try Directory.exists(settings.dataDirectory)
            require(exists == existed, "a restore that fails must leave nothing behind", result)
            return nil
        }
        let keepsRevisions = flags.contains("--keep-revisions")
        let keepsLeases = keepsRevisions || (backup.source != .holdfast && !flags.contains("--expire-leases"))
        let limited = try RestoredAccess(
            of: backup.state.auth, later: (source.latest ?? []).map(\.auth),
            undoesChanges: flags.contains("--restore-access"), mayBeOpen: flags.contains("--allow-no-auth")
        ).limited
        let (moment, digest) =
            limited.map { backup.state.replacingAccess(by: $0, digest: backup.stateDigest) }
            ?? (backup.state, backup.stateDigest)
        let state =
            keepsRevisions
            ? try moment.restoredAtSameRevision(from: digest)
            : try moment.restored(from: digest, raisedBy: raise, keepingLeases: keepsLeases, later: source.latest ?? [])
        if let problem = source.problem(with: state.auth, of: backup.state.auth, flags: flags) {
            run.violate(.permission, "the restored cluster \(problem)")
        }
        // The ID depends on the hash of the state that was written.
        let id = StoredBackup.clusterID(of: cluster, restoredTo: state)
        let (old, new) = (backup.revision.number, state.revision.number)
        let isRecovering = backup.state.view.get(Recovery.key).map { Recovery.end(in: $0.value) > state.time } == true
        let parts =
            source.notes(about: backup.state, restoredAs: state.auth) + [
                ("(\(String(settings.memberID?.rawValue ?? 0, radix: 16))) of cluster \(String(id, radix: 16)) ", true),
                ("revision \(old) and its history are kept", keepsRevisions),
                ("revision \(old) was raised to \(new),", !keepsRevisions),
                ("full TTL (\(state.leases.count) of them)", keepsLeases),
                ("cannot be renewed", keepsLeases && !keepsRevisions),
                ("run `holdfast recovery finish`", !keepsRevisions || isRecovering),
                ("authentication is enabled;", state.auth.isEnabled),
                ("--wal-dir has no effect", flags.contains("--wal-dir=/log")),
                ("rebuilt from ", source.isMoment),
            ]
        for (text, isDue) in parts {
            require(
                result.output.contains(text) == isDue, "a restore must \(isDue ? "" : "not ")print `\(text)`", result)
        }
        return id
    }

    private func memberFlags(of settings: ServerSettings) throws -> [String] {
        let cluster = settings.initialCluster
        let all = cluster.members.flatMap { member in member.peerURLs.map { "\(member.name)=\($0)" } }
        let own = cluster.member(named: settings.name)?.peerURLs.map(\.description) ?? []
        if happens(oneIn: 3) {
            let path = "/member-\(run.choose(below: .max)).yml"
            let lines = [
                "name: \(settings.name)", "data-dir: \(settings.dataDirectory)",
                "initial-cluster-token: \(cluster.token)", "initial-advertise-peer-urls: \(own.joined(separator: ","))",
                "initial-cluster: \(all.joined(separator: ","))",
            ]
            try File.open(path, .createNew).write(Array(lines.joined(separator: "\n").utf8), at: 0)
            return ["--config-file=\(path)"]
        }
        let isSingle = cluster.members.count == 1 && happens(oneIn: 2)
        return [
            "--name=\(settings.name)", "--data-dir=\(settings.dataDirectory)",
            "--initial-cluster-token=\(cluster.token)", "--initial-advertise-peer-urls=\(own.joined(separator: ","))",
        ]
            + (!isSingle
                ? ["--initial-cluster=\(all.joined(separator: ","))"]
                : program == "holdfast" ? ["--single-member"] : [])
    }

    /// Restores into new directories in which no member starts, each time with other flags.
    func tryRestores(of source: RestoreSource, count: Int) async throws {
        for _ in 0..<count {
            let directory = "/scratch-\(run.choose(below: .max))"
            let line = [
                "--name=a", "--data-dir=\(directory)", "--initial-advertise-peer-urls=http://a:2380",
                "--initial-cluster=a=http://a:2380" + pick(["", ",b=http://b:2380"]),
            ]
            guard case .run(let settings, _) = ServerSettings.parse(arguments: line) else {
                return run.world.violate(.test, "invalid flags of a member: \(line)")
            }
            let rare = [
                "--expire-leases", "--keep-registries", "--drop-registries", "--mark-compacted",
                "--initial-memory-map-size=1", "--wal-dir=/log",
            ]
            let flags =
                some(of: ["--keep-revisions", "--allow-no-auth", "--restore-access"], oneIn: 3)
                + some(of: rare, oneIn: 5)
            var runner = self
            runner.program = pick(["holdfast", "holdfast", "etcdutl"])
            let id = try await runner.restore(
                source, as: settings, flags: flags, raise: pick([0, 0, 0, 0, 1_000, 1 << 41, 1 << 52]))
            guard id != nil, happens(oneIn: 2) else { continue }
            // A restore must overwrite nothing, and must be told the members.
            let files = try Directory.open("\(directory)/member").items()
            let invalid: [[String]] = [
                line + ["--single-member"], Array(line.dropLast()), ["--name=c"] + line[1...],
                line + ["--to-revision=1", "--to-time=2026-01-01T00:00:00Z"],
            ]
            try await expect(2, "snapshot restore", [source.arguments[0]] + pick(invalid))
            try await expect(1, "snapshot restore", source.arguments + flags + line)
            require(try Directory.open("\(directory)/member").items() == files, "a rejected restore has changed files")
        }
    }

    /// Checks the output of `snapshot status`.
    func checkStatus(of path: String, identity: AgeIdentity? = nil) async throws {
        let format = pick([CommandOutput.Format.simple, .json, .table, .fields])
        let stored = try? StoredBackup(path, .init(hash: .verifiedIfPresent), identities: [identity].compactMap(\.self))
        let result = try await expect(
            stored == nil ? 1 : 0, "snapshot status", [path] + (identity?.flags() ?? []), in: format)
        guard let backup = stored?.contents else { return }
        let (hash, bytes, revision) = ("\(backup.statusHash)", "\(backup.statusBytes)", "\(backup.revision.number)")
        let keys = "\(try backup.state.range(RangeQuery(.all, keysOnly: true)).keyValues.count)"
        let isRight =
            switch format {
            case .json:
                result.has(["hash": hash, "revision": revision, "totalKey": keys, "totalSize": bytes])
                    && result.values?["clusterId"].flatMap { UInt64($0, radix: 16) } == backup.clusterID ?? 0
            case .table: result.has(["0.revision": revision, "0.total keys": keys])
            case .fields: result.has(["Hash": hash, "Revision": revision, "Keys": keys, "Size": bytes])
            case .simple, .protobuf:
                result.output.hasPrefix("\(String(backup.statusHash, radix: 16)), \(revision), \(keys), ")
            }
        require(isRight, "the status of \(path) must have revision \(revision) and \(keys) keys", result)
    }

    /// Checks `snapshot list`, and the commands that read one of the listed files.
    func checkList(of directory: String, identity: AgeIdentity?) async throws {
        let ranges = try? RestorableRange.all(at: directory, identities: [identity].compactMap(\.self))
        let format = pick([CommandOutput.Format.json, .table])
        let result = try await expect(
            ranges == nil ? 1 : 0, "snapshot list", [directory] + (identity?.flags() ?? []), in: format)
        guard let ranges, !ranges.isEmpty else { return }
        var expected = ["#": "\(ranges.count)"]
        for (row, range) in ranges.enumerated() where !range.isTruncated {
            expected["\(row).revision"] = range.revision.map(String.init)
            guard format == .json else { continue }
            expected["\(row).path"] = range.path
            expected["\(row).last_revision"] = range.lastRevision.map(String.init)
            expected["\(row).last_time"] = Timestamp(millisecondsSince1970: range.listedEndUnixMilliseconds).text
            expected["\(row).reaches_next"] = "\(range.reachesNext)"
        }
        require(result.has(expected), "the list must have \(expected.sorted { $0.key < $1.key })", result)
        let (file, key) = (pick(ranges).path, happens(oneIn: 5) ? nil : identity)
        try await checkStatus(of: file, identity: key)
        try await tryRestores(of: RestoreSource(file, identity: key), count: 1)
    }
}

extension AgeIdentity {
    /// Writes the private key to a file, and returns the flag that names the file.
    func flags() throws -> [String] {
        try Directory.open("/").open("identity", .create).write(Array(fileText.utf8), at: 0)
        return ["--identity=/identity"]
    }
}
