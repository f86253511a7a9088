package import EtcdAPI

/// The problems of a cluster, as far as one observer knows them.
///
/// A member computes them for `check`, `top`, the web page and the metrics. `check` computes them itself only for
/// servers that cannot.
package struct ClusterHealth {
    package struct Member {
        /// The overview has a report if the observer reaches the member.
        package var overview: MemberOverview
        package var peerURLs: [String] = []
        /// Whether the cluster has recorded a start of the member.
        package var hasStarted = true
        /// Whether the observer has received nothing from the member for so long that the others would have noticed
        /// too, if it were down.
        package var isLongUnheard = false
        /// The error of a request to the member.
        package var error: String?
        /// The last ``MemberReport/rewrittenErasure`` that the observer has received.
        package var rewrittenErasure: UInt64 = 0

        package init(_ overview: MemberOverview) { self.overview = overview }
    }

    /// The last log entry that has erased data.
    package struct Erasure {
        package var index: UInt64
        package var revision: Int64
        /// The time of the erasure, as it follows the revision in texts.
        package var time: String

        package init(index: UInt64, revision: Int64, time: String) {
            (self.index, self.revision, self.time) = (index, revision, time)
        }
    }

    package struct Problem {
        /// The raw values are labels of a metric.
        package enum Kind: String {
            case leader, writes, alarm, unreachable, unstarted, link, behind, slow, store, address, deadlock, injected
            case releases
            /// Work that does not advance.
            case handover, consumer, holder
            /// What a member reports about its own disk, memory, backups or certificates.
            case member
        }

        package var kind: Kind
        /// The name; empty for a problem of the whole cluster.
        package var member = ""
        /// ``Severity/ok`` for a note.
        package var severity = Severity.warning
        package var text: String
        /// For stuck work: the finding, with its time and its commands.
        package var work: Finding?
    }

    /// The name of the member whose knowledge this is.
    package var observer: String
    package var members: [Member]
    /// The name of the leader; nil if the observer knows none.
    package var leader: String?
    package var alarms: [AlarmMember] = []
    /// Those of the alarms that a request has raised, and not the cluster itself. Nil if the observer cannot tell.
    package var alarmsOfOperator: [AlarmMember]?
    package var injectedFaults: [String] = []
    package var isWriteOutage = false
    /// Deadlocks, and other work that does not advance.
    package var stuckWork: [Finding] = []
    /// Whether the members were asked for these reports. Otherwise the reports may be seconds old, or may not have arrived yet.
    package var isExact = false
    /// A log entry that was committed when they were asked, so that each must have applied it; 0 for none.
    package var requiredIndex: UInt64 = 0
    package var isEtcd = false
    package var lastErasure: Erasure?

    package init(observer: String, members: [Member], leader: String?) {
        (self.observer, self.members, self.leader) = (observer, members, leader)
    }

    /// The most severe ones first.
    package var problems: [Problem] {
        var all = injectedFaults.map {
            Problem(kind: .injected, text: "\($0). To end this injected fault, run: cluster heal")
        }
        all += leadership + alarms.map(problem)
        all += Advice.blockedLinks(among: members.filter(runs).map(\.overview)).map { Problem(kind: .link, text: $0) }
        all += members.flatMap(problems) + releases + members.flatMap(notes)
        all += stuckWork.compactMap { work in
            Problem.Kind(rawValue: work.kind).map {
                Problem(kind: $0, severity: work.severity, text: work.text, work: work)
            }
        }
        if let usage = Advice.usage(among: members.map(\.overview)) { all.append(Problem(kind: .member, text: usage)) }
        return [Severity.critical, .warning, .ok].flatMap { severity in all.filter { $0.severity == severity } }
    }

    /// False while there is a problem that a healthy cluster also has for a moment, after a start or before all reports have arrived.
    package var isSettled: Bool {
        !problems.contains { [.leader, .unreachable, .link, .behind].contains($0.kind) }
    }

    /// Sets the members, the findings and the summary.
    package func describe(in overview: inout ClusterOverview) {
        overview.findings = problems.map { $0.work ?? Finding($0.severity, $0.text) }
        overview.severity = overview.findings.first?.severity ?? .ok
        (overview.members, overview.writeOutage) = (members.map(\.overview), isWriteOutage)
        overview.erasureRevision = lastErasure?.revision ?? 0
        overview.summary = summary(overview.severity)
    }

    private var reports: [MemberReport] { members.compactMap(\.overview.report) }

    /// Whether the cluster has a leader. Reports count only if they are fresh, because old ones name a leader that may
    /// be gone.
    private var isLed: Bool { leader != nil || isExact && reports.contains { $0.leader != 0 } }

    private func summary(_ severity: Severity) -> String {
        let (running, count) = (reports.count, members.count)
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
        case .warning where problems.allSatisfy { $0.severity == .ok || $0.work != nil }:
            "Some work is stuck, but the cluster is healthy: \(state)."
        case .warning: "Working, but needs care: \(state)."
        default: "Some requests fail: \(state)."
        }
    }

    private var voters: [Member] { members.filter { !$0.overview.nonVoter } }

    private var quorum: Int { voters.count / 2 + 1 }

    private var leadership: [Problem] {
        let running = voters.count(where: runs)
        if running < quorum, isExact || !isLed {
            let text =
                "no quorum: \(running) of \(voters.count) voters \(running == 1 ? "responds" : "respond"), \(quorum) are required to read or write. Start the missing members, or repair the network."
            return [Problem(kind: .leader, severity: .critical, text: text)]
        }
        if isWriteOutage { return [Problem(kind: .writes, severity: .critical, text: Advice.writeOutage)] }
        return isLed ? [] : [Problem(kind: .leader, severity: .critical, text: Advice.noLeader)]
    }

    private func problem(_ alarm: AlarmMember) -> Problem {
        let known = members.first { $0.overview.id == alarm.memberID }?.overview.name
        let name = known ?? "member \(String(alarm.memberID, radix: 16))"
        var problem = Problem(kind: .alarm, member: known ?? "", severity: .critical, text: "")
        let isOfOperator = alarmsOfOperator?.contains { $0.memberID == alarm.memberID && $0.alarm == alarm.alarm }
        if alarm.alarm == .noSpace {
            problem.text = isOfOperator == true ? Advice.noSpaceOfOperator : Advice.noSpace(of: name)
        } else if alarm.alarm != .corrupt {
            problem.text =
                "unknown alarm \(alarm.alarm.rawValue) of \(name): use the holdfast program of the release that the members run"
        } else if known != nil || alarm.memberID == 0 {
            problem.text =
                if isOfOperator == true {
                    Advice.corruptOfOperator(known)
                } else if isOfOperator == false, known == nil {
                    Advice.corruptWithoutMajority
                } else {
                    Advice.corrupt(known)
                }
        } else {
            // etcd rejects writes during any such alarm.
            (problem.severity, problem.text) = (isEtcd ? .critical : .warning, Advice.corruptAndRemoved(name))
        }
        return problem
    }

    private func problems(of member: Member) -> [Problem] {
        let name = member.overview.name
        var found: [Problem] = []
        func add(_ kind: Problem.Kind, _ text: String, _ severity: Severity = .warning) {
            found.append(Problem(kind: kind, member: name, severity: severity, text: text))
        }
        if !member.hasStarted {
            // An initial member, which votes at once, is recorded a moment after the first election.
            add(
                member.overview.nonVoter && member.overview.report == nil ? .unstarted : .unreachable,
                "\(name) was added but never started, or has not reached the leader. Check its log and the network, start it with the peer URL \(member.peerURLs.joined(separator: ", ")), or remove it."
            )
        } else if !runs(member) {
            add(
                .unreachable,
                "\(name) does not respond: \(member.error ?? "\(observer) cannot reach it"). Start it, or check the network; if its data is lost, replace it."
            )
        }
        guard let report = member.overview.report else { return found }
        if report.leader == 0, isLed { add(.link, "\(name) has no leader: no message of the leader reaches it") }
        for problem in report.problems {
            add(
                problem.text.hasPrefix(Advice.peerURLsPrefix) ? .address : .member, "\(name) reports: \(problem.text)",
                problem.severity == .critical && !hasServingQuorum ? .critical : .warning)
        }
        if !report.slowness.isEmpty { add(.slow, Advice.slowness(of: name, report.slowness)) }
        if report.applied < requiredIndex {
            let remedy =
                hasCauseOfLag(member.overview.id, report) ? "" : " Read its log, or remove the member and add it again."
            add(
                .behind,
                "\(name) does not catch up: it has applied \(report.applied) of \(requiredIndex) log entries, and one more failure may stop all writes.\(remedy)"
            )
        } else if member.overview.entriesBehind > Advice.entriesBehindMax {
            add(
                .behind,
                "\(name) is behind: it has applied \(report.applied) of \(report.applied &+ member.overview.entriesBehind) log entries"
            )
        }
        let percent = report.quotaBytes > 0 ? report.storeBytes / max(report.quotaBytes / 100, 1) : 0
        if percent >= Advice.fullnessMax {
            add(.store, "the store of \(name) is \(percent) % full. \(Advice.nearlyFull)")
        }
        return found
    }

    /// Where erased data still is. That is expected for a while, so it changes no exit code.
    private func notes(on member: Member) -> [Problem] {
        let (name, report) = (member.overview.name, member.overview.report)
        var texts = report?.notes.map { "\(name) reports: \($0)" } ?? []
        if let erasure = lastErasure, member.hasStarted, member.rewrittenErasure < erasure.index {
            let since = "since the erasure at revision \(erasure.revision)\(erasure.time)"
            let text =
                report == nil
                ? "\(name) is not known to have rewritten its files \(since). Start it and run `holdfast defrag --cluster`, or remove it and delete its data directory."
                : "\(name) has not rewritten its files \(since). It does so within a day, or at once with: holdfast defrag --cluster"
            texts.insert(text, at: 0)
        }
        return texts.map { Problem(kind: .member, member: name, severity: .ok, text: $0) }
    }

    /// Whether a quorum of voters can serve. A problem that stops one member is critical only if too few other voters
    /// are left.
    private var hasServingQuorum: Bool {
        voters.count { runs($0) && $0.overview.report?.problems.contains { $0.severity == .critical } != true }
            >= quorum
    }

    /// Whether another problem explains why the member is behind. Replacing the member would not help then.
    private func hasCauseOfLag(_ id: UInt64, _ report: MemberReport) -> Bool {
        report.leader == 0 || !report.problems.isEmpty || !report.slowness.isEmpty || !alarms.isEmpty
            || report.unheard.contains(report.leader) || reports.contains { $0.unheard.contains(id) }
    }

    /// Whether the observer or another member receives messages from this member.
    private func runs(_ member: Member) -> Bool {
        member.overview.report != nil
            || (member.hasStarted && member.isLongUnheard
                && reports.contains { $0.listsUnheard && !$0.unheard.contains(member.overview.id) })
    }

    private var releases: [Problem] {
        let versions = Set(members.map(\.overview.version)).subtracting([""]).sorted()
        guard versions.count > 1 else { return [] }
        let parts = versions.map { version in
            let names = members.map(\.overview).filter { $0.version == version }.map(\.name)
            return "\(names.joined(separator: ", ")) \(names.count > 1 ? "run" : "runs") \(version)"
        }
        // An upgrade waits for the exit code 0 of `check` after each member.
        let text = "the members run different releases: \(parts.joined(separator: "; "))"
        return [Problem(kind: .releases, severity: isEtcd ? .warning : .ok, text: text)]
    }
}

extension Finding {
    package init(_ severity: Severity, _ text: String) {
        self.init()
        (self.severity, self.text) = (severity, text)
    }
}
