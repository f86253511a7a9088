internal import Coordination
internal import HoldfastAPI
internal import Raft

/// Judges a cluster by what one member knows of it.
struct ClusterHealth {
    struct Member {
        var overview: MemberOverview
        var isVoter: Bool
        var isReachable: Bool
        /// Whether the observer has missed it for so long that the others would miss it too, if it were down.
        var isLongUnheard = false
    }

    /// The member whose knowledge this is.
    var observer: String
    var members: [Member]
    /// The name of the leader; nil if the observer knows none.
    var leader: String?
    var alarms: [Alarm] = []
    var injectedFaults: [String] = []
    var isWriteOutage = false
    var deadlocks: [String] = []

    /// Sets the members, the findings and the summary.
    func describe(in overview: inout ClusterOverview) {
        let injected = injectedFaults.map { Finding(.warning, "\($0). To end this injected fault, run: cluster heal") }
        var all = injected + leadership + alarms.map(finding) + links + members.flatMap(findings) + versions
        all += deadlocks.map { Finding(.warning, $0) }
        if let usage = Advice.usage(among: members.map(\.overview)) { all.append(Finding(.warning, usage)) }
        overview.findings = all.filter { $0.severity == .critical } + all.filter { $0.severity != .critical }
        overview.severity = overview.findings.first?.severity ?? .ok
        overview.members = members.map(\.overview)
        overview.summary = summary(overview.severity)
    }

    @_optimize(none)
    private func summary(_ severity: Severity) -> String {
        let (running, count) = (members.count(where: \.isReachable), members.count)
        guard let leader else {
            // For some seconds the last reports of the others hide that the observer is cut off.
            let reach = running < count ? "reaches \(running) of \(count) members, and " : ""
            return "No leader: \(observer) \(reach)cannot write."
        }
        let state =
            (count == 1
                ? "\(leader) is the only member"
                : "\(members.count(where: runs)) of \(count) members run, and \(leader) leads")
            + Advice.mirrorState(among: members.map(\.overview))
        return switch severity {
        case .ok: "Healthy: \(state)."
        case .warning: "Working, but needs care: \(state)."
        default: "Some requests fail: \(state)."
        }
    }

    @_optimize(none)
    private var leadership: [Finding] {
        guard leader == nil else { return isWriteOutage ? [Finding(.critical, Advice.writeOutage)] : [] }
        let voters = members.filter(\.isVoter)
        let (running, needed) = (voters.count(where: \.isReachable), voters.count / 2 + 1)
        let text =
            running < needed
            ? "no quorum: \(observer) reaches \(running) of \(voters.count) voters, and \(needed) are required. Start the missing members, or repair the network."
            : "an election is in progress. If it lasts for more than a few seconds, check the network between the members, and their disks."
        return [Finding(.critical, text)]
    }

    private func finding(_ alarm: Alarm) -> Finding {
        let name =
            members.first { $0.overview.id == alarm.member }?.overview.name
            ?? "member \(String(alarm.member, radix: 16))"
        if alarm.kind != .noSpace, alarm.member != Alarm.everyone,
            !members.contains(where: { $0.overview.id == alarm.member })
        {
            return Finding(.warning, Advice.corruptAndRemoved(name))
        }
        return Finding(
            .critical,
            alarm.kind == .noSpace
                ? Advice.noSpace(of: name) : Advice.corrupt(alarm.member == Alarm.everyone ? nil : name))
    }

    @_optimize(none)
    private func findings(_ member: Member) -> [Finding] {
        let name = member.overview.name
        guard member.isReachable else {
            guard !runs(member) else { return [] }
            let text =
                member.overview.version.isEmpty
                ? "\(name) was added but never started, or has not reached the leader. Check its log and the network, start it, or remove it."
                : "\(observer) cannot reach \(name). Start it, or check the network; if its data is lost, replace it."
            return [Finding(.warning, text)]
        }
        guard let report = member.overview.report else { return [] }
        var found = report.problems.map {
            Finding($0.severity == .critical ? .critical : .warning, "\(name): \($0.text)")
        }
        if !report.slowness.isEmpty { found.append(Finding(.warning, Advice.slowness(of: name, report.slowness))) }
        if member.overview.entriesBehind > Advice.entriesBehindMax {
            found.append(
                Finding(
                    .warning,
                    "\(name) is \(member.overview.entriesBehind) log entries behind. If it does not catch up, read its log."
                ))
        }
        let percent = report.quotaBytes > 0 ? report.storeBytes / max(report.quotaBytes / 100, 1) : 0
        if percent >= Advice.fullnessMax {
            found.append(Finding(.warning, "the store of \(name) is \(percent) % full. \(Advice.nearlyFull)"))
        }
        return found
    }

    /// Whether the observer or another member receives messages from it.
    private func runs(_ member: Member) -> Bool {
        member.isReachable
            || (!member.overview.version.isEmpty && member.isLongUnheard
                && members.contains { other in
                    other.overview.report.map { $0.listsUnheard && !$0.unheard.contains(member.overview.id) } == true
                })
    }

    private var links: [Finding] {
        Advice.blockedLinks(among: members.filter(runs).map(\.overview)).map { Finding(.warning, $0) }
    }

    private var versions: [Finding] {
        let all = Set(members.map(\.overview.version)).subtracting([""]).sorted()
        guard all.count > 1 else { return [] }
        return [
            Finding(
                .warning, "the members run different releases: \(all.joined(separator: ", ")). Upgrade the others too.")
        ]
    }
}

extension Finding {
    init(_ severity: Severity, _ text: String) {
        self.init()
        (self.severity, self.text) = (severity, text)
    }
}
