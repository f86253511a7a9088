internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// The problems of a cluster, determined from the status of its members.
struct ClusterDiagnosis: Sendable {
    /// The severity of a problem. The raw value is the exit code of `check`.
    enum Severity: Int32, Comparable, Sendable {
        case none = 0
        /// The cluster works but may soon fail.
        case warning = 1
        /// The cluster, or a part of it, does not work.
        case critical = 2

        static func < (a: Self, b: Self) -> Bool { a.rawValue < b.rawValue }

        var name: String {
            switch self {
            case .none: "ok"
            case .warning: "warning"
            case .critical: "critical"
            }
        }
    }

    struct Finding: Hashable, Sendable {
        var severity: Severity
        var text: String
    }

    /// A member, and the result of its status request.
    struct Visit: Sendable {
        var member: Holdfast.Member
        /// Nil for a member that has never been started.
        var result: Result<MemberStatus, HoldfastError>?

        /// The index of an entry that was committed at the first query and that the member had still not applied at the last one.
        var missedIndex: UInt64?
        /// The cluster as this member sees it.
        var overview: ClusterOverview?
        /// Only for a member that runs, but has given no login.
        var probe: HealthPage?

        /// What it has told another member. Only for one that gives this client no status.
        var report: MemberReport?

        var runs: Bool { status != nil || probe != nil || report != nil }

        var status: MemberStatus? { try? result?.get() }
        var name: String { member.name.isEmpty ? "member \(member.id)" : member.name }
    }

    private(set) var findings: [Finding]

    var severity: Severity { findings.map(\.severity).max() ?? .none }

    init(_ visits: [Visit], alarms: [Alarm], reports: [MemberOverview] = []) {
        // A member's own report is the newest, and the only one if its messages do not arrive.
        let running = visits.filter(\.runs).map { visit in
            let known = (visit.overview?.members ?? []) + reports + visits.flatMap { $0.overview?.members ?? [] }
            var member = known.first { $0.id == visit.member.id.number && $0.report != nil } ?? MemberOverview()
            (member.id, member.name) = (visit.member.id.number, visit.name)
            return member
        }
        let parts = [
            Self.leadership(visits, reports), Self.silence(visits), Self.alarms(alarms, visits), Self.causes(running),
            Self.progress(visits, running), Self.fullness(visits), Self.memory(reports), Self.versions(visits, reports),
            Self.problems(visits, running),
        ]
        findings = parts.joined().sorted { $0.severity > $1.severity }
    }

    /// For endpoints of several clusters.
    init(clusters: [(identity: ClusterIdentity, endpoints: [String])]) {
        var named: Set<UInt64> = []
        let parts = clusters.map { identity, endpoints in
            let cluster = named.insert(identity.cluster).inserted ? "cluster" : "a second cluster with the ID"
            return "\(endpoints.joined(separator: ", ")) in \(cluster) \(String(identity.cluster, radix: 16))"
        }
        let text =
            "the endpoints belong to different clusters: \(parts.joined(separator: "; ")). "
            + "If a member was started as a new cluster, stop it, and replace it with `holdfast member remove` and `add`."
        findings = [Finding(severity: .critical, text: text)]
    }

    /// For a cluster whose members cannot be listed, because none responds or the login fails.
    init(withoutMembers error: HoldfastError, probes: [EndpointSurvey.Response<HealthPage>]) {
        let pages = probes.compactMap(\.content)
        guard !pages.isEmpty else {
            findings = [Finding(severity: .critical, text: "no member responds: \(error.message)")]
            return
        }
        let isServing = pages.contains { $0.problem == nil }
        let text =
            isServing
            ? "only /health was checked, because the members cannot be listed: \(error.message)"
            : "no endpoint is healthy, so writes and logins fail there, and other members cannot be listed. Add their endpoints if they run; otherwise start them, and check the network and the disks."
        findings = [
            Finding(
                severity: isServing
                    && (error.kind != .unavailable || error.etcdError == .notSupportedForLearner)
                    ? .warning : .critical, text: text)
        ]
        for probe in probes {
            switch probe.result {
            case .success(let page):
                findings += page.problem.map { [Finding(severity: .warning, text: "\(probe.endpoint) \($0)")] } ?? []
            case .failure(let error):
                findings.append(
                    Finding(severity: .warning, text: "\(probe.endpoint) does not respond: \(error.message)"))
            }
        }
    }

    /// The alarms could not be read, which takes a linearizable read.
    mutating func addFailedRead(_ error: HoldfastError) {
        let severity: Severity = error.kind == .unavailable ? .critical : .warning
        add([Finding(severity: severity, text: "the alarms cannot be read: \(error.message)")])
    }

    mutating func add(_ further: [Finding]) {
        findings += further
        findings.sort { $0.severity > $1.severity }
    }

    /// Slow members, and links that do not work.
    private static func causes(_ running: [MemberOverview]) -> [Finding] {
        let slow = running.compactMap { member in
            member.report.flatMap { $0.slowness.isEmpty ? nil : Advice.slowness(of: member.name, $0.slowness) }
        }
        return (Advice.blockedLinks(among: running) + slow).map { Finding(severity: .warning, text: $0) }
    }

    private static func leadership(_ visits: [Visit], _ reports: [MemberOverview]) -> [Finding] {
        // An added member votes only once it has caught up. In etcd, which has no reports, it counts at once.
        func isJoining(_ member: Holdfast.Member) -> Bool {
            reports.contains {
                $0.id == member.id.number && (member.name.isEmpty || $0.nonVoter || $0.role == "learner")
            }
        }
        let voters = visits.filter { !$0.member.isLearner && !isJoining($0.member) }
        let (there, needed) = (voters.count(where: \.runs), voters.count / 2 + 1)
        if there < needed {
            return [
                Finding(
                    severity: .critical,
                    text:
                        "no quorum: \(there) of \(voters.count) voters \(there == 1 ? "responds" : "respond"), \(needed) are required to read or write. Start the missing members."
                )
            ]
        }
        if visits.contains(where: { $0.overview?.writeOutage == true }) {
            return [Finding(severity: .critical, text: Advice.writeOutage)]
        }
        guard visits.allSatisfy({ $0.status?.leader == nil }) else { return [] }
        return [
            Finding(
                severity: .critical,
                text:
                    "no leader: writes and linearizable reads fail. If this lasts for more than a few seconds, check the network between the members, and their disks."
            )
        ]
    }

    private static func silence(_ visits: [Visit]) -> [Finding] {
        let isLed = visits.contains { $0.status?.leader != nil }
        return visits.compactMap { visit in
            switch visit.result {
            case nil:
                Finding(
                    severity: .warning,
                    text:
                        "\(visit.name) was added but never started, or has not reached the leader. Check its log and the network, start it with the peer URL \(visit.member.peerURLs.joined(separator: ", ")), or remove it."
                )
            case .failure(let error) where visit.report != nil:
                Finding(
                    severity: .warning,
                    text: (["\(visit.name) runs, but does not serve this client: \(error.message)"]
                        + (visit.report?.leader == 0 ? ["it has no leader"] : [])
                        + (visit.report?.problems.map(\.text) ?? [])).joined(separator: "; "))
            case .failure(let error):
                Finding(
                    severity: .warning,
                    text: "\(visit.name) "
                        + (visit.probe.map { $0.problem ?? "runs, but gives no login: \(error.message)" }
                            ?? "does not respond: \(error.message)"))
            case .success(let status) where status.leader == nil && isLed:
                Finding(severity: .warning, text: "\(visit.name) has no leader: no message of the leader reaches it")
            case .success: nil
            }
        }
    }

    private static func alarms(_ alarms: [Alarm], _ visits: [Visit]) -> [Finding] {
        alarms.map { alarm in
            let name = visits.first { $0.member.id == alarm.member }?.name ?? "member \(alarm.member)"
            if alarm.kind == .corrupt, alarm.member.number != 0,
                !visits.contains(where: { $0.member.id == alarm.member })
            {
                // etcd, which has no overview, rejects writes during any such alarm.
                let isEtcd = visits.allSatisfy { $0.overview == nil }
                return Finding(severity: isEtcd ? .critical : .warning, text: Advice.corruptAndRemoved(name))
            }
            let text =
                switch alarm.kind {
                case .noSpace: Advice.noSpace(of: name)
                case .corrupt: Advice.corrupt(alarm.member.number == 0 ? nil : name)
                case .other(let number):
                    "unknown alarm \(number) of \(name): use the holdfast program of the release that the members run"
                }
            return Finding(severity: .critical, text: text)
        }
    }

    private static func progress(_ visits: [Visit], _ running: [MemberOverview]) -> [Finding] {
        let furthest = visits.compactMap(\.status?.committedIndex).max() ?? 0
        return visits.compactMap { visit in
            if let missed = visit.missedIndex, let applied = visit.status?.appliedIndex {
                // Replacing the member would not help if one of the other findings is the cause.
                let own = running.first { $0.id == visit.member.id.number }?.report
                let hasCause =
                    visit.status?.leader == nil || visit.status?.errors.isEmpty == false
                    || own?.slowness.isEmpty == false
                    || own?.unheard.contains(visit.status?.leader?.number ?? 0) == true
                    || running.contains { $0.report?.unheard.contains(visit.member.id.number) == true }
                let remedy = hasCause ? "" : " Read its log, or remove the member and add it again."
                return Finding(
                    severity: .warning,
                    text:
                        "\(visit.name) does not catch up: it has applied \(applied) of \(missed) log entries, and one more failure may stop all writes.\(remedy)"
                )
            }
            guard let applied = visit.status?.appliedIndex, applied < furthest,
                furthest - applied > Advice.entriesBehindMax
            else { return nil }
            return Finding(
                severity: .warning,
                text: "\(visit.name) is behind: it has applied \(applied) of \(furthest) log entries")
        }
    }

    private static func fullness(_ visits: [Visit]) -> [Finding] {
        visits.compactMap { visit in
            guard let status = visit.status, status.storeBytesMax > 0 else { return nil }
            let percent = status.storeBytes / max(status.storeBytesMax / 100, 1)
            guard percent >= Advice.fullnessMax else { return nil }
            return Finding(
                severity: .warning,
                text:
                    "the store of \(visit.name) is \(percent) % full: \(ByteCount.text(status.storeBytes)) of \(ByteCount.text(status.storeBytesMax)). \(Advice.nearlyFull)"
            )
        }
    }

    private static func memory(_ members: [MemberOverview]) -> [Finding] {
        members.compactMap { member in
            member.report.flatMap(Advice.memory).map { Finding(severity: .warning, text: "\(member.name): \($0)") }
        } + [Advice.usage(among: members)].compactMap { $0.map { Finding(severity: .warning, text: $0) } }
    }

    private static func versions(_ visits: [Visit], _ reports: [MemberOverview]) -> [Finding] {
        // The status has the version of etcd's API.
        let versions = Dictionary(grouping: visits.filter { $0.status != nil }) { visit in
            reports.isEmpty
                ? visit.status?.version ?? "" : reports.first { $0.id == visit.member.id.number }?.version ?? ""
        }.filter { !$0.key.isEmpty }
        guard versions.count > 1 else { return [] }
        let text = versions.sorted { $0.key < $1.key }
            .map { "\($0.value.map(\.name).joined(separator: ", ")) \($0.value.count > 1 ? "run" : "runs") \($0.key)" }
        return [
            // An upgrade waits for the exit code 0 after each member.
            Finding(
                severity: reports.isEmpty ? .warning : .none,
                text: "the members run different releases: \(text.joined(separator: "; "))")
        ]
    }

    private static func problems(_ visits: [Visit], _ running: [MemberOverview]) -> [Finding] {
        let mirror = running.compactMap(\.report).first { !$0.mirror.isEmpty }
        let ofMirror = mirror.map { report in report.problems.filter { $0.text == Advice.mirror(report) } } ?? []
        let ofSetup: [Finding] = running.flatMap { member in
            (member.report?.problems ?? []).filter {
                $0.text.hasPrefix(Advice.tlsPrefix) || $0.text.hasPrefix(Advice.peerURLsPrefix)
                    || [Advice.damagedFile, Advice.diskNearlyFull].contains($0.text)
            }
            .map { Finding(severity: .warning, text: "\(member.name) reports: \($0.text)") }
        }
        return ofMirror.map { Finding(severity: .warning, text: $0.text) } + ofSetup
            + visits.flatMap { visit in
                // A healthy mirror serves no clients.
                (visit.status?.errors ?? []).filter { mirror == nil || !$0.contains("holdfast mirror takeover") }
                    .map { Finding(severity: .warning, text: "\(visit.name) reports: \($0)") }
            }
    }
}
