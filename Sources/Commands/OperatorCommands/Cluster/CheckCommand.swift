internal import Arguments
internal import BenchCommands
package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON
internal import LockCommands

/// `check`: reports the problems of a cluster.
package struct CheckCommand: CheckingCommand {
    private static let mirror = Flag(
        "mirror", .endpoints,
        "client addresses of a mirror of this cluster: also list the members of the mirror that still store erased data"
    )

    package static let entry = CommandEntry(
        "check", ["[perf|datascale]"], "find problems of a cluster, or test its performance",
        details: """
            Prints a line for each problem, and for stuck work the commands that free it. The members at --endpoints ask all others for their state, so one address is enough.
            The exit code is 0 without problems, 1 with warnings, and 2 with critical problems: the cluster rejects requests.

            `check perf` writes for a minute, as `etcdctl check perf` does, and fails if the cluster is too slow. `check datascale` writes
            keys of 1 KiB and prints how much memory the first endpoint needs for them. Both delete their keys at the end, also after Ctrl-C.
            """,
        flags: [mirror] + CheckLoad.flags + [CheckPerformanceCommand.duration],
        examples: [
            .init("check --endpoints 10.0.0.1:2379", "one member that responds is enough"),
            .init("check perf --load m", "test whether the cluster reaches 1000 writes per second"),
            .init("check datascale --load m", "measure the memory that 100000 keys need"),
        ]
    ) { line throws(UsageError) in
        switch line.word(0) {
        case nil: return try CheckCommand(line)
        case "perf": return try CheckPerformanceCommand(line)
        case "datascale": return try CheckDataScaleCommand(line)
        case let word?:
            throw line.problem(
                "unexpected argument \(UsageError.quoted(word)): use perf or datascale, or `holdfast bench`")
        }
    }

    private let mirror: [String]?

    init(_ line: ParsedArguments) throws(UsageError) { mirror = try line.value(of: Self.mirror) }

    package func run(in context: CommandContext) async throws -> ExitCode {
        var survey = await ClusterSurvey(context)
        guard survey.clusters.count <= 1 else { return try show([Self.finding(on: survey)], context) }
        do {
            let errors = survey.responses.compactMap(\.failure)
            if survey.clusters.isEmpty, let error = errors.first(where: { !$0.meansOutage }) ?? errors.first {
                throw error
            }
            try await survey.complete()
        } catch let error as HoldfastError {
            return try show(await HealthPage.findings(after: error, context), context)
        }
        var overview = survey.overview()
        if !overview.writeOutage, overview.members.contains(where: { $0.report?.leader ?? 0 != 0 }) {
            try await context.withClient { client in
                do throws(HoldfastError) {
                    // This also shows that a linearizable read succeeds.
                    let response: AlarmResponse = try await client.ask(.alarm, AlarmRequest())
                    overview = survey.overview(alarms: response.alarms)
                } catch {
                    let severity: Severity = error.meansOutage ? .critical : .warning
                    return overview.findings.append(Finding(severity, "the alarms cannot be read: \(error.message)"))
                }
                // Only Holdfast has an overview of its own, and can list locks and queues. A mirror lists none.
                guard overview.header != nil, Advice.mirrorState(among: overview.members).isEmpty else { return }
                overview.findings += await findingsOnLocks(client)
                overview.findings += await notesOnQueues(client, context).map { Finding(.ok, $0) }
            }
        }
        if let mirror { overview.findings += try await findings(onMirror: mirror, of: overview, context) }
        return try show(overview.findings, of: overview, context)
    }

    /// A cluster does not know its mirrors, and a mirror does not know the erasures of its first site. Both have the same revisions.
    private func findings(onMirror endpoints: [String], of first: ClusterOverview, _ context: CommandContext)
        async throws -> [Finding]
    {
        let addresses = endpoints.joined(separator: ",")
        let members: [MemberOverview]
        do {
            members = try await context.withClient(of: endpoints) { try await ClusterSurvey.settledOverview($0) }
                .members
        } catch let error as HoldfastError {
            return [Finding(.warning, "the mirror at \(addresses) cannot be checked: \(error.message)")]
        }
        guard !Advice.mirrorState(among: members).isEmpty else {
            return [Finding(.warning, "the cluster at \(addresses) is not a mirror. Correct --mirror.")]
        }
        let names = members.filter { $0.report?.rewrittenRevision ?? 0 < first.erasureRevision }.map(\.name)
        guard !names.isEmpty else { return [] }
        let text =
            "the mirror may have erased data in the files of \(names.joined(separator: ", ")). When `holdfast mirror status` shows revision \(first.erasureRevision) or a later one, run: holdfast defrag --cluster --endpoints \(addresses)"
        return [Finding(.ok, text)]
    }

    /// For endpoints of several clusters.
    private static func finding(on survey: ClusterSurvey) -> Finding {
        var named: Set<UInt64> = []
        let parts = survey.clusters.map { identity, endpoints in
            let cluster = named.insert(identity.cluster).inserted ? "cluster" : "a second cluster with the ID"
            return "\(endpoints.joined(separator: ", ")) in \(cluster) \(String(identity.cluster, radix: 16))"
        }
        return Finding(
            .critical,
            "the endpoints belong to different clusters: \(parts.joined(separator: "; ")). "
                + "If a member was started as a new cluster, stop it, and replace it with `holdfast member remove` and `add`."
        )
    }

    private func findingsOnLocks(_ client: HoldfastClient) async -> [Finding] {
        var request = InspectRequest()
        request.linearizable = true
        do throws(HoldfastError) {
            let listing: LockListing = try await client.ask(.inspectLocks, request)
            let (wait, leases) = (listing.recoveryMilliseconds, Int(clamping: listing.leasesWaitingForEtcd))
            return (wait > 0 ? [Finding(.ok, RecoveryCommands.waiting(for: wait))] : [])
                + (leases > 0 ? [Finding(.warning, RecoveryCommands.waitingForEtcd(leases: leases))] : [])
        } catch {
            return error.kind == .permissionDenied ? [] : [Finding(.ok, "the locks cannot be listed: \(error)")]
        }
    }

    /// A page searches 5,000 keys for queues. Monitoring runs this command often, so it does not search all of a large store.
    private static let queuePagesMax = 200

    private func notesOnQueues(_ client: HoldfastClient, _ context: CommandContext) async -> [String] {
        do { return try await otherKeysOfQueues(client, context) } catch {
            if (error as? HoldfastError)?.kind == .permissionDenied { return [] }
            return ["the queues were not searched for other keys: \(error)"]
        }
    }

    /// Such keys are settings that do no harm, or items that no worker takes. Only the user knows which.
    private func otherKeysOfQueues(_ client: HoldfastClient, _ context: CommandContext) async throws -> [String] {
        var (names, pages) = (Set<Key>(), 0)
        try await client.inspectAll(.inspectQueues, beginningWith: "") { (page: QueueListing) in
            names.formUnion(page.queues.map { Key($0.name) })
            pages += 1
            return pages < Self.queuePagesMax && names.count < 1_000 ? page.next : []
        }
        var notes: [String] = []
        for name in names.sorted() {
            // The user may lack the permission for this queue.
            let found = try await client.unlessRejected { () throws(HoldfastError) in
                try await client.queue(name).firstOtherKey()
            }
            guard let key = found ?? nil else { continue }
            let texts = [name, key].map { context.notation.text(key: $0.bytes) }
            notes.append(
                "\(texts[1]) was not put into queue \(texts[0]), so only a worker with --own-ids takes it as an item")
        }
        return notes
    }

    /// Learners are counted apart, because only the voters decide how many members may stop.
    private static func summary(of members: [MemberOverview], ledBy leader: String) -> String {
        let learners = members.count { $0.nonVoter }
        let voters = members.count - learners
        guard learners > 0 else { return "\(CountText.text(voters, "member")), led by \(leader)" }
        let risk = voters < 3 ? "; the stop of one voter ends all writes" : ""
        return "\(CountText.text(voters, "voter")) and \(CountText.text(learners, "learner")), led by \(leader)\(risk)"
    }

    private func show(_ unsorted: [Finding], of overview: ClusterOverview = .init(), _ context: CommandContext)
        throws(OutputClosed) -> ExitCode
    {
        let findings = unsorted.sorted { $0.severity.rawValue > $1.severity.rawValue }
        let (severity, members) = (findings.first?.severity ?? .ok, overview.members)
        let leader = members.first { $0.report?.leader == $0.id }?.name ?? "no member"
        let summary = "ok: \(Self.summary(of: members, ledBy: leader))\(Advice.mirrorState(among: members))"
        let reason = overview.leaderReason.isEmpty ? [] : [Finding(.ok, overview.leaderReason)]
        try context.show(
            Lines((severity == .ok ? [summary] : []) + (findings + reason).flatMap(\.lines)),
            json: .members([
                "severity": .text(severity.name), "leader_reason": .text(overview.leaderReason),
                "findings": .array(findings.map(\.json)),
            ]), table: TextTable(["severity", "finding"], findings.flatMap(\.rows)))
        return ExitCode(rawValue: min(severity.rawValue, Severity.critical.rawValue))
    }
}
