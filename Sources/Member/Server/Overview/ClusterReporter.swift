internal import Age
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import HoldfastAPI
internal import LinuxSystem
internal import MVCC
internal import PeerTransport
internal import Protobuf
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services

/// Members report their state to each other, so that each can show the whole cluster.
final class ClusterReporter: MemberPart {
    unowned let member: MemberServer
    private var observer = ClusterObserver()
    /// The commit index of this member when the last report of each member arrived.
    private var committedAtReport: [MemberID: UInt64] = [:]
    /// See ``InjectedLinkFaults/descriptions``.
    var injectedFaults: [String] = []
    private(set) var diskFreeBytes: Int?
    /// The names of the folders with this member's former files.
    private(set) var formerFolders: [String] = []
    /// Measures the disk and lists those folders, because a file system that hangs must not stop the event loop.
    private var thread: WorkerThread?

    private var hasReportedOutOfMemory = false
    /// The requests of the last second. Every report has them, because peers count the last one that has arrived.
    private var traffic = TrafficCounts()
    /// The minimum time between two requests for reports, because clients can cause them.
    private static let requestInterval: Duration = .milliseconds(2)
    private var nextRequestAt = Instant(nanoseconds: 0)

    private let began: Instant
    private var unheardSince: [MemberID: Instant] = [:]

    /// When the link to each peer was established. A peer that has just started has sent no report yet.
    private var linkedAt: [MemberID: Instant] = [:]

    init(_ member: MemberServer) { (self.member, began) = (member, member.loop.now) }

    func stop() { thread?.stop() }

    private static let reportFrame = FrameKind(rawValue: 19)

    /// Call this once a second.
    func sendReports() {
        let node = host.node
        measureResources()
        member.addressSearch.tryNewURLs()
        updatePeerMemory()
        updateQuota()
        traffic = member.metrics.calls.takeTraffic()
        let report = ownReport(node)
        unheardSince = Dictionary(
            uniqueKeysWithValues: report.unheard.map { (MemberID($0), unheardSince[MemberID($0)] ?? loop.now) })
        broadcast(report)
        observer.take(report, from: id, at: loop.now)
        observer.advance(to: loop.now, unixSeconds: Clocks.realtime() / 1_000_000_000)
    }

    /// Call this after each measurement. The leader must know that this member is full before its alarm arrives, or it would clear the alarm.
    func reportIfOutOfMemory() {
        if !hasReportedOutOfMemory, host.isOutOfMemory { broadcast(ownReport(host.node)) }
    }

    private func broadcast(_ report: MemberReport) {
        hasReportedOutOfMemory = report.outOfMemory
        for peer in links.peers { send(report, to: peer) }
    }

    private func send(_ report: MemberReport, to peer: MemberID) {
        guard links.isLinked(to: peer) else { return }
        var report = report
        (report.sentAt, report.echo) = (loop.now.nanoseconds, observer.report(of: peer)?.sentAt ?? 0)
        links.send(report.encoded(), kind: Self.reportFrame, group: MemberServer.group, to: peer)
    }

    private func updatePeerMemory() {
        host.isPeerOutOfMemory = links.peers.contains { observer.report(of: $0)?.outOfMemory == true }
    }

    /// Returns true if the frame was a report.
    func takeReport(_ bytes: UnsafeRawBufferPointer, _ kind: FrameKind, from member: MemberID) -> Bool {
        guard kind == Self.reportFrame else { return false }
        guard let report = try? MemberReport(decoding: bytes) else { return true }
        let node = host.node
        observer.take(report, from: member, at: loop.now)
        if !links.isLinked(to: member) { self.member.addressSearch.note(report.peerURLs, of: member) }
        self.member.addressSearch.note(formerURLsInUse: report.formerURLs)
        updatePeerMemory()
        updateQuota()
        committedAtReport[member] = node.raft.commitIndex.position
        if report.wantsReport { send(ownReport(node), to: member) }
        return true
    }

    private func updateQuota() {
        guard let leader = host.node.raft.leader, let report = observer.report(of: leader) else { return }
        host.useQuota(ofLeader: report.quotaBytes)
    }

    func noteEvent(_ text: String) {
        observer.note(text, unixMilliseconds: Clocks.realtime() / 1_000_000)
    }

    func noteLeader(_ leader: MemberID?, in term: Term) {
        updateQuota()
        noteEvent(
            leader.map { "\(shownName(of: $0)) leads in term \(term.number)" } ?? "\(settings.name) knows no leader")
    }

    func noteLink(to member: MemberID, isUp: Bool) {
        noteEvent("\(settings.name) \(isUp ? "connected to" : "lost the connection to") \(shownName(of: member))")
        if !isUp { observer.forget(member) }
        linkedAt[member] = isUp ? loop.now : nil
        // A member that has just started needs the leader's quota before it serves.
        guard isUp, host.node.raft.isLeader else { return }
        send(ownReport(host.node), to: member)
    }

    func overview(_ request: InspectRequest, stuckWork: [Finding], isForRoot: Bool) -> ClusterOverview {
        var overview = ClusterOverview()
        let node = host.node
        (overview.traffic, overview.events) = (observer.traffic, observer.events)
        overview.unixSeconds = Clocks.realtime() / 1_000_000_000
        (overview.exact, overview.leaderReason) = (request.exact, node.leaderMove.map(describe) ?? "")
        if isForRoot { overview.backupRecipients = settings.backups?.recipients.map { "\($0)" } ?? [] }
        var rollCall = request.exact ? RollCall(continuing: request.from, at: id, now: loop.now) : nil
        if rollCall?.requiredIndex == 0, let leader = node.raft.leader {
            let index =
                leader == id ? node.raft.commitIndex.position : observer.report(of: leader, in: rollCall)?.applied
            rollCall?.requiredIndex = index ?? 0
        }
        var health = health(in: rollCall, stuckWork: stuckWork)
        for index in health.members.indices { health.members[index].overview.report?.chooseTexts(forRoot: isForRoot) }
        health.describe(in: &overview)
        if let rollCall, !health.isSettled {
            overview.next = rollCall.encoded
            requestReports()
        }
        return overview
    }

    private func requestReports() {
        guard loop.now >= nextRequestAt else { return }
        nextRequestAt = loop.now + Self.requestInterval
        var report = ownReport(host.node)
        report.wantsReport = true
        broadcast(report)
    }

    func health(in rollCall: RollCall? = nil, stuckWork: [Finding]) -> ClusterHealth {
        let node = host.node
        let members = node.raft.configuration.members.map { describe($0, node, rollCall) }
        var health = ClusterHealth(
            observer: settings.name, members: members.sorted { $0.overview.name < $1.overview.name },
            leader: node.raft.leader.map(shownName))
        let raised = node.state.alarms.raised
        health.alarms = raised.map {
            AlarmMember(memberID: $0.alarm.member, alarm: $0.alarm.kind == .noSpace ? .noSpace : .corrupt)
        }
        health.alarmsOfOperator = zip(raised, health.alarms).filter { !$0.0.isOwn }.map(\.1)
        (health.injectedFaults, health.isWriteOutage, health.stuckWork) = (
            injectedFaults, node.isWriteOutage, stuckWork
        )
        (health.isExact, health.requiredIndex) = (rollCall != nil, rollCall?.requiredIndex ?? 0)
        health.lastErasure = lastErasure
        return health
    }

    func describe(_ move: LeaderMove) -> String {
        "\(shownName(of: move.from)) transferred leadership to \(shownName(of: move.to)): \(move.reason.text)"
    }

    private func shownName(of member: MemberID) -> String {
        host.name(of: member) ?? "member \(String(member.rawValue, radix: 16))"
    }

    private func describe(_ member: MemberID, _ node: ReplicaNode, _ rollCall: RollCall?) -> ClusterHealth.Member {
        let published = member == id ? node.attributes : node.state.members[member.rawValue]
        var overview = MemberOverview()
        (overview.id, overview.name) = (member.rawValue, shownName(of: member))
        (overview.clientURLs, overview.version) = (published?.clientURLs ?? [], published?.version ?? "")
        overview.report = member == id ? ownReport(node) : observer.report(of: member, in: rollCall)
        if let own = overview.report?.quotaBytes, let leader = node.raft.leader.flatMap(observer.report) {
            overview.report?.quotaBytes = StoreQuota.higher(own, leader.quotaBytes)
        }
        if let applied = overview.report?.applied {
            let committed = member == id ? node.raft.commitIndex.position : committedAtReport[member] ?? 0
            overview.entriesBehind = committed - min(applied, committed)
        }
        // The connection to a process that hangs stays open for a while, but its reports end.
        let isReachable = overview.report != nil
        let isVoter = node.raft.configuration.isVoter(member)
        overview.nonVoter = !isVoter
        overview.role =
            if !isReachable {
                published == nil ? "not started" : "unreachable"
            } else if member == node.raft.leader {
                "leader"
            } else if overview.report?.campaigning == true {
                "candidate"
            } else {
                isVoter ? "follower" : "learner"
            }
        var described = ClusterHealth.Member(overview)
        described.peerURLs = node.raft.configuration.addresses.first { $0.member == member }?.peerURLs ?? []
        described.hasStarted = published != nil
        described.rewrittenErasure = overview.report?.rewrittenErasure ?? observer.rewrittenErasures[member] ?? 0
        described.isLongUnheard = unheardSince[member].map { $0 + ClusterObserver.reportLifetime <= loop.now } ?? false
        return described
    }

    private func ownReport(_ node: ReplicaNode) -> MemberReport {
        var report = MemberReport()
        (report.term, report.leader) = (node.raft.term.number, node.raft.leader?.rawValue ?? 0)
        report.campaigning = node.raft.role == .candidate || node.raft.role == .preCandidate
        report.applied = node.appliedIndex.position
        (report.durations, report.failures) = (traffic.durations, traffic.failures)
        report.storeBytes = UInt64(host.quota.bytes(of: node.state.storedView))
        report.quotaBytes = UInt64(settings.quotaBytes ?? 0)
        report.diskFreeBytes = UInt64(clamping: diskFreeBytes ?? 0)
        let memory = host.memory
        report.residentBytes = UInt64(clamping: memory.resident)
        report.memoryLimitBytes = settings.memoryLimit == .unlimited ? 0 : UInt64(memory.limit)
        report.storeMemoryPercent = UInt64(clamping: host.storeMemoryBytes / (memory.storeBytesMax / 100))
        (report.outOfMemory, report.usage) = (host.isOutOfMemory, host.usageText)
        if let advice = Advice.memory(report) { report.problems.append(Finding(.warning, advice)) }
        report.watchers = UInt64(host.watchers.watcherCount)
        // No peer is listed as unheard until the first reports can have arrived.
        report.listsUnheard = loop.now >= began + ClusterObserver.reportLifetime
        report.unheard = node.raft.configuration.members.filter {
            report.listsUnheard && $0 != id && node.state.members[$0.rawValue] != nil && !observer.hasHeard($0)
                && linkedAt[$0].map { loop.now >= $0 + ClusterObserver.reportLifetime } != false
        }.map(\.rawValue)
        report.slowness = node.slowness?.text ?? ""
        if host.condition.isJoining {
            report.problems.append(Finding(.warning, "\(MemberCondition.joiningText). If this lasts, read its log."))
        }
        if let problem = host.floorProblem { report.problems.append(Finding(.critical, "\(problem).")) }
        let facts = member.health.facts()
        if let reason = facts.diskFullReason {
            report.problems.append(Finding(.critical, "\(reason), so it rejects writes. Free disk space."))
        } else if diskFreeBytes != nil, report.diskFreeBytes < 2 * report.storeBytes + (4 << 20) {
            report.problems.append(Finding(.warning, Advice.diskNearlyFull))
        }
        if let reason = facts.lossReason {
            report.problems.append(Finding(.warning, "\(reason). Keep the other members running."))
        }
        if member.metrics.damageFound > member.metrics.damageRepaired {
            report.problems.append(
                Finding(.warning, Advice.damagedFile))
        }
        if case .copying(let copy) = node.state.migration, let mirror = copy.mirror {
            let seconds =
                mirror.lagMilliseconds(at: node.clusterTime(at: loop.now), unixNanoseconds: Clocks.realtime()) / 1_000
            report.mirror = copy.isComplete ? "\(seconds) s behind" : "without a complete copy"
            if seconds >= 60 || !copy.isComplete { report.problems.append(Finding(.warning, Advice.mirror(report))) }
        } else if node.state.isMigrating {
            report.problems.append(Finding(.warning, "no clients are served until `holdfast migrate` has finished."))
        }
        report.problems += (member.backupProblems + member.process.certificates.problems).map { Finding(.warning, $0) }
        report.problems += member.expiringCertificatesOfUsers(at: Certificates.now)
        report.peerURLs = node.raft.configuration.addresses.first { $0.member == id }?.peerURLs ?? []
        if case let recorded = report.peerURLs, !recorded.isEmpty,
            let own = member.settings.statedPeerURLs, case let stated = own.map(\.description),
            !recorded.contains(where: { url in own.contains { $0.mayEqual(url) } })
        {
            let text =
                "the cluster has recorded \(recorded.joined(separator: ",")), but the member's flags have \(stated.joined(separator: ",")). Restart it at the new address, or correct that with `holdfast member update`."
            report.problems.append(Finding(.warning, Advice.peerURLsPrefix + text))
        }
        for peer in member.addressSearch.peersOnlyAtFormerURL {
            let text =
                "it reaches member \(String(peer.member.rawValue, radix: 16)) at its former URL, not at \(peer.peerURLs.joined(separator: ",")). Restart that at the new address, or correct it with `holdfast member update`."
            report.problems.append(Finding(.warning, Advice.peerURLsPrefix + text))
        }
        report.formerURLs = member.addressSearch.formerURLsInUse
        report.backupUnixSeconds = UInt64(clamping: member.backups?.schedule.lastGood ?? 0)
        describeErasure(in: &report)
        return report
    }

    private func measureResources() {
        if thread == nil { thread = try? WorkerThread(name: "resources", for: loop) }
        guard let thread, thread.outstanding == 0 else { return }
        let path = member.process.folder
        thread.submit {
            try? Self.measureDisk(at: path)
        } then: { [unowned self] disk in
            diskFreeBytes = disk?.free
            guard let items = disk?.items, let diskFreeBytes else { return }
            formerFolders = items.map(\.name).filter { $0.hasPrefix(Self.formerFilesPrefix) }.sorted()
            let own = items.reduce(0) { $0 + $1.size }
            host.enqueue(notice: .diskMeasured(bytes: own + diskFreeBytes))
        }
    }

    /// `items` are the member's files; nil if they could not be listed.
    private static func measureDisk(at path: String) throws(SystemError) -> (free: Int, items: [DirectoryItem]?) {
        let directory = try Directory.open(path)
        return (try directory.freeBytes(), try? directory.items())
    }
}

extension MemberReport {
    /// A member writes one report for all callers, so only the role root may see the topics and users that it names.
    /// Each problem stays, so `check` has the same exit code for every user.
    fileprivate mutating func chooseTexts(forRoot isForRoot: Bool) {
        if !isForRoot, !usage.isEmpty { usage = "data that `holdfast check` names only for the role root" }
        for index in problems.indices where !problems[index].textForRoot.isEmpty {
            if isForRoot { problems[index].text = problems[index].textForRoot }
            problems[index].textForRoot = ""
        }
    }
}

extension LeaderMove.Reason {
    var text: String {
        switch self {
        case .requested: "an operator requested it"
        case .stopping: "the old leader stops"
        case .diskFull: "the old leader's disk is full"
        case .corrupt: "the old leader has a CORRUPT alarm"
        case .slowDisk: "the old leader's disk is slow"
        case .slowNetwork: "the old leader's round trips to the others are slow"
        case .missingLinks: "the new leader reaches more voters"
        case .priority: "the new leader has a higher --leader-priority"
        }
    }
}

extension Endpoint {
    /// A host name may resolve to any address.
    fileprivate func mayEqual(_ url: String) -> Bool {
        guard let other = try? Endpoint.read(url[...], hosts: .anyName, allowsAnyPort: true) else { return true }
        return switch (host, other.host) {
        case (.name, .name), (.ipv4, .ipv4), (.ipv6, .ipv6): self == other
        default: port == other.port && isSecure == other.isSecure
        }
    }
}
