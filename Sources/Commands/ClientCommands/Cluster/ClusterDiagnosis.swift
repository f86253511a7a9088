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
        var member: Member
        /// Nil for a member that has never been started.
        var result: Result<MemberStatus, HoldfastError>?

        /// The index of an entry that was committed at the first query and that the member had still not applied at the last one.
        var missedIndex: UInt64?

        var status: MemberStatus? { try? result?.get() }
        var name: String { member.name.isEmpty ? "member \(member.id)" : member.name }
    }

    let findings: [Finding]

    var severity: Severity { findings.map(\.severity).max() ?? .none }

    init(_ visits: [Visit], alarms: [Alarm], reports: [MemberOverview] = []) {
        findings =
            (Self.leadership(visits, reports) + Self.silence(visits) + Self.alarms(alarms, visits)
            + Self.progress(visits)
            + Self.fullness(visits) + Self.memory(reports) + Self.versions(visits) + Self.problems(visits))
            .sorted { $0.severity > $1.severity }
    }

    /// For a cluster in which no member responds.
    init(unreachable error: HoldfastError) {
        findings = [Finding(severity: .critical, text: "no member responds: \(error.message)")]
    }

    private static func leadership(_ visits: [Visit], _ reports: [MemberOverview]) -> [Finding] {
        // An added member votes only once it has caught up. In etcd, which has no reports, it counts at once.
        func isJoining(_ member: Member) -> Bool {
            reports.contains { $0.id == member.id.number && (member.name.isEmpty || $0.role == "learner") }
        }
        let voters = visits.filter { !$0.member.isLearner && !isJoining($0.member) }
        let (there, needed) = (voters.count { $0.status != nil }, voters.count / 2 + 1)
        if there < needed {
            return [
                Finding(
                    severity: .critical,
                    text:
                        "no quorum: \(there) of \(voters.count) voters \(there == 1 ? "responds" : "respond"), \(needed) are required to read or write. Start the missing members."
                )
            ]
        }
        guard visits.allSatisfy({ $0.status?.leader == nil }) else { return [] }
        return [
            Finding(
                severity: .critical,
                text:
                    "no leader: writes and linearizable reads fail. If this lasts for more than a few seconds, check the network between the members."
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
                        "\(visit.name) was added but never started. Start it with the peer URL \(visit.member.peerURLs.joined(separator: ", ")), or remove it."
                )
            case .failure(let error):
                Finding(severity: .warning, text: "\(visit.name) does not respond: \(error.message)")
            case .success(let status) where status.leader == nil && isLed:
                Finding(severity: .warning, text: "\(visit.name) has no leader: it cannot reach the other members")
            case .success: nil
            }
        }
    }

    private static func alarms(_ alarms: [Alarm], _ visits: [Visit]) -> [Finding] {
        alarms.map { alarm in
            let name = visits.first { $0.member.id == alarm.member }?.name ?? "member \(alarm.member)"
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

    private static func progress(_ visits: [Visit]) -> [Finding] {
        let furthest = visits.compactMap(\.status?.committedIndex).max() ?? 0
        return visits.compactMap { visit in
            if let missed = visit.missedIndex, let applied = visit.status?.appliedIndex {
                return Finding(
                    severity: .warning,
                    text:
                        "\(visit.name) does not catch up: it has applied \(applied) of \(missed) log entries, and one more failure may stop all writes. Read its log, or remove the member and add it again."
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
        }
    }

    private static func versions(_ visits: [Visit]) -> [Finding] {
        let versions = Dictionary(grouping: visits.filter { $0.status != nil }) { $0.status?.version ?? "" }
        guard versions.count > 1 else { return [] }
        let text = versions.sorted { $0.key < $1.key }
            .map { "\($0.value.map(\.name).joined(separator: ", ")) \($0.value.count > 1 ? "run" : "runs") \($0.key)" }
        return [
            Finding(severity: .warning, text: "the members run different releases: \(text.joined(separator: "; "))")
        ]
    }

    private static func problems(_ visits: [Visit]) -> [Finding] {
        visits.flatMap { visit in
            (visit.status?.errors ?? []).map { Finding(severity: .warning, text: "\(visit.name) reports: \($0)") }
        }
    }
}
