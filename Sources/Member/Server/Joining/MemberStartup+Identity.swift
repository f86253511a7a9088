internal import Coordination
internal import Determinism
internal import LinuxSystem
internal import Observability
internal import PeerTransport
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services
internal import Storage

/// Determines this member's identity: from its directory, from its flags, or from the existing members.
extension MemberStartup {
    /// What a member must do before it reads its log.
    enum Beginning {
        /// Nothing, because the identity is stored in the directory.
        case known(MemberIdentity)
        /// Ask the other members for the identity.
        case joining
        /// Listen for former peers, and found a cluster with this identity if none dials this member.
        case foundingAlone(MemberIdentity)
    }

    /// Call this before anything of the log is read.
    ///
    /// The directory has precedence over the flags, which may be those of the first start or of any other time.
    static func beginning(
        in directory: borrowing Directory, _ settings: ServerSettings, _ limits: MemberLimits, _ log: Logger
    ) throws(StartError) -> Beginning {
        let items: [DirectoryItem]
        do throws(SystemError) {
            items = try directory.items()
        } catch {
            throw StartError("--data-dir: \(error)", code: 1)
        }
        let isUnused = DurableLog.isUnused(items.map { FileName($0.name) })
        let founder = try Founding.identity(byFileOf: settings)
        guard isUnused else {
            try FormerPeersMarker.check(in: directory)
            let origin = try storedOrigin(in: directory, settings, log)
            if let founder { try Founding.finish(as: founder, beside: origin, settings) }
            return .known(origin)
        }
        let listed = try bootstrapping(settings)
        try PeerURLComparison.check(settings, log)
        guard let origin = founder ?? (settings.clusterState == .new ? listed : nil) else { return .joining }
        try FormerPeersMarker.check(in: directory)
        // Only a single member needs to listen: several initial members wait for each other, and one that has data
        // stops the others.
        if origin.configuration.members.count == 1, settings.hasChosenPeerURL { return .foundingAlone(origin) }
        try Founding.found(as: origin, in: directory, settings, limits, log)
        return .known(origin)
    }

    private static func storedOrigin(
        in directory: borrowing Directory, _ settings: ServerSettings, _ log: Logger
    ) throws(StartError) -> MemberIdentity {
        let kept = try MemberIdentity.read(in: directory) {
            guard settings.clusterState == .new, settings.firstStartError == nil else { return false }
            log.warn(
                "the file with this member's identity is damaged: using the flags, which must be those of its first start",
                ["file": .text("\(directory.path)/\(MemberIdentity.fileName)")])
            return true
        }
        if let kept {
            if let other = kept.otherMember(named: settings.name, in: settings.initialCluster) {
                throw otherDirectory(directory.path, of: kept.member, named: other, settings.name)
            }
            let overruled = kept.overruledFlags(in: settings)
            if !overruled.isEmpty {
                log.warn(
                    "using the member's identity from the data directory: these flags are ignored",
                    [
                        "flags": .text(overruled.joined(separator: " ")), "id": .identifier(kept.member.rawValue),
                        "cluster": .identifier(kept.clusterID), "directory": .text(directory.path),
                    ])
            }
            return kept
        }
        // Releases that wrote no `origin` file only had initial members.
        // The directory of another member is rejected, unchanged, when its log is opened.
        return try bootstrapping(settings)
    }

    private static func bootstrapping(_ settings: ServerSettings) throws(StartError) -> MemberIdentity {
        if let rejectionReason = settings.firstStartError { throw StartError("\(rejectionReason)", code: 2) }
        guard let bootstrapping = MemberIdentity(bootstrapping: settings.initialCluster, as: settings.name) else {
            throw StartError("--initial-cluster does not contain --name \(settings.name)", code: 2)
        }
        return bootstrapping
    }

    private static func otherDirectory(
        _ path: String, of member: MemberID, named name: String, _ wanted: String
    ) -> StartError {
        StartError(
            "--data-dir: \(path) holds the data of member \(SettingsText.quoted(name)) (\(member)), not of \(SettingsText.quoted(wanted)), another member of the same cluster; nothing was changed; start each member with its own directory",
            code: 1)
    }

    /// Compares what the log records about this member with its flags. The directory of another member is rejected.
    /// An address that the cluster does not know is reported with the command that changes it.
    func checkFlags(against node: ReplicaNode, as origin: MemberIdentity) throws(StartError) {
        let id = origin.member
        // The opened log proves that a directory without this file is this member's.
        if let directory = try? Directory.open(process.folder),
            let items = try? directory.items(), !items.contains(where: { $0.name == MemberIdentity.fileName })
        {
            try origin.keep(in: directory)
        }
        // Detect a member that was restored as a cluster of one. Three such members would serve as three separate
        // clusters.
        let isRestored = node.raft.lastTerm.number == 0 && node.raft.lastIndex.position > 0
        if isRestored, origin.way == .bootstrapping || origin.way == .restored,
            node.raft.configuration.addresses.count == 1,
            settings.initialCluster.members.count > 1
        {
            throw StartError(
                "--data-dir: \(settings.dataDirectory) was restored as a cluster of one member, but --initial-cluster lists several; move its member/ away, and restore it again with this --initial-cluster",
                code: 1)
        }
        try ForceNewCluster.checkIsAlone(in: node.raft.configuration, settings, folder: process.folder)
        if origin.way == .bootstrapping, settings.clusterState != .new, node.raft.lastIndex.position == 0 {
            log.warn(
                "the data directory was created for a new cluster, and has no data; if this member was added to an existing one, stop it, delete the directory, and start it again",
                ["directory": .text(process.folder)])
        }
        let own = node.state.members[id.rawValue]
        let others = node.state.members.members.filter { $0.id != id.rawValue }
        if let own, own.name != settings.name, let other = others.first(where: { $0.name == settings.name }) {
            log.error("another member already has this --name", ["other": .identifier(other.id)])
            throw Self.otherDirectory(settings.dataDirectory, of: id, named: own.name, settings.name)
        }
        guard let known = node.raft.configuration.addresses.first(where: { $0.member == id })?.peerURLs else { return }
        try settings.checkPeerPorts(knownAt: known)
        guard let stated = settings.statedPeerURLs?.map(\.description).sorted(), known.sorted() != stated else {
            return
        }
        let urls = stated.joined(separator: ",")
        log.warn(
            "the cluster has recorded other peer URLs for this member than its flags give: if its address has changed, run the command on another member",
            [
                "recorded": .text(known.joined(separator: ",")), "flags": .text(urls),
                "command": .text("holdfast member update \(id) --peer-urls \(urls)"),
            ])
    }

    /// Founds a cluster, unless a member of a running one dials this member's peer URL.
    func foundAlone(as origin: MemberIdentity) {
        do throws(StartError) {
            listener = try FormerPeerListener(as: origin, process) { [unowned self] caller in
                listener = nil
                if let caller { stop(calledBy: caller) } else { found(as: origin) }
            }
        } catch {
            process.stop(.failed(code: error.code, error.message))
        }
    }

    private func stop(calledBy caller: PeerIdentity) {
        log.error(
            "a member of a running cluster has dialed this member's peer URL",
            ["peer": .identifier(caller.member.rawValue), "cluster": .identifier(caller.cluster)])
        FormerPeersMarker.leave(in: process.folder, log)
        process.stop(.failed(code: 1, FormerPeersMarker.message(folder: process.folder)))
    }

    private func found(as origin: MemberIdentity) {
        do throws(StartError) {
            let directory = try MemberProcess.openDirectory(process.folder)
            try Founding.found(as: origin, in: directory, settings, process.limitChanges, log)
        } catch {
            return process.stop(.failed(code: error.code, error.message))
        }
        startRecovery(as: origin)
    }

    /// Asks the other members for this member's identity, and continues when it is known.
    func join() {
        log.info(
            "joining the cluster: requesting this member's ID from the other members",
            ["peer_urls": .text(settings.advertisePeerURLs.map(\.description).joined(separator: ","))])
        let search = JoinProbe(settings, process.certificates, on: process.loop, timeLimit: setup.requestTimeout) {
            [unowned self] outcome in
            self.search = nil
            switch outcome {
            case .rejected(let reason): process.stop(.failed(code: 1, "cannot join: \(reason)"))
            case .joined(let origin): joined(origin)
            }
        }
        self.search = search
        // Begin within the loop, because the loop can only be stopped while it runs.
        process.loop.schedule(after: .zero) { search.begin() }
    }

    private func joined(_ origin: MemberIdentity) {
        do throws(SystemError) {
            let directory = try Directory.open(process.folder)
            try FormerPeersMarker.remove(in: directory)
            try origin.write(in: directory)
        } catch {
            return process.stop(.failed(code: 1, "--data-dir: \(error)"))
        }
        log.info(
            "joining the cluster",
            ["id": .identifier(origin.member.rawValue), "cluster": .identifier(origin.clusterID)])
        startRecovery(as: origin)
    }
}

/// Whether `--initial-advertise-peer-urls` and `--initial-cluster` mean the same addresses, if their texts differ.
///
/// As in etcd, only a first start checks this, and waits for names that do not resolve yet: their DNS records may be as new as the member.
/// Member IDs are derived from the list, so the others would not recognize a member with a wrong address in it.
enum PeerURLComparison {
    private static let tries = 30
    private static let pause: Duration = .seconds(1)

    /// Call this before the loop runs, because it blocks while names are resolved.
    static func check(_ settings: ServerSettings, _ log: Logger) throws(StartError) {
        let listed = settings.advertisePeerURLs
        guard let stated = settings.statedPeerURLs, Set(stated) != Set(listed) else { return }
        var failure: ResolveError?
        for attempt in 1...tries {
            do throws(ResolveError) {
                guard try areSame(listed, stated) else { break }
                return
            } catch {
                if failure == nil {
                    log.warn("waiting for DNS to resolve the host of a peer URL", ["because": .text("\(error)")])
                }
                failure = error
            }
            if attempt < tries { Clocks.sleep(pause) }
        }
        let reason = failure.map { " (\($0))" } ?? ""
        throw StartError(
            "\(ServerSettings.difference(listed, stated, of: settings.name, "--initial-cluster"))\(reason)", code: 1)
    }

    /// Whether each URL of one list has an address in common with one of the other list, in both directions.
    private static func areSame(_ one: [Endpoint], _ other: [Endpoint]) throws(ResolveError) -> Bool {
        let places = (try one.map(addresses), try other.map(addresses))
        func covers(_ some: [Set<SocketAddress>], _ all: [Set<SocketAddress>]) -> Bool {
            all.allSatisfy { place in some.contains { !$0.isDisjoint(with: place) } }
        }
        return one.count == other.count && covers(places.0, places.1) && covers(places.1, places.0)
    }

    private static func addresses(of url: Endpoint) throws(ResolveError) -> Set<SocketAddress> {
        Set(try SocketAddress.resolve(url.place).get())
    }
}
