internal import Arguments
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON

/// `check`: reports the problems of a cluster.
struct CheckCommand: CheckingCommand {
    static let entry = CommandEntry(
        "check", ["[perf|datascale]"], "find problems of a cluster, or test its performance",
        details: """
            Queries every member of the cluster, at its client URLs and at --endpoints, and prints a line for each problem. The exit code is 0 without problems, 1 with warnings, and 2
            with critical problems: the cluster rejects requests. `check perf` writes for a minute, as `etcdctl check perf` does, and fails if the cluster is too slow. `check datascale` writes
            keys of 1 KiB and prints how much memory the first endpoint needs for them. Both delete their keys at the end, also after Ctrl-C.
            """,
        flags: CheckLoad.flags + [CheckPerformanceCommand.duration],
        examples: [
            .init("check --endpoints 10.0.0.1:2379", "one voter that responds is enough to find the others"),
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

    init(_ line: ParsedArguments) throws(UsageError) {}

    func run(in context: CommandContext) async throws -> ExitCode {
        let members: [Holdfast.Member]
        do {
            members = try await context.withClient { try await $0.members(.local) }
        } catch let error as HoldfastError {
            let probes = await probe(context.options.endpoints, context)
            return try show(ClusterDiagnosis(withoutMembers: error, probes: probes), "", context)
        }
        let (visits, clusters) = await visitUntilLevel(members, context)
        guard clusters.count <= 1 else { return try show(ClusterDiagnosis(clusters: clusters), "", context) }
        let leader = visits.first { $0.status != nil && $0.status?.leader == $0.member.id }
        let summary = "\(CountText.text(visits.count, "member")), led by \(leader?.name ?? "no member")"
        let overview = leader?.overview ?? visits.compactMap(\.overview).first
        var diagnosis = ClusterDiagnosis(visits, alarms: [], reports: overview?.members ?? [])
        var notes: [String] = []
        // Without a quorum the alarms cannot be read. The diagnosis has that more serious problem.
        if visits.contains(where: { $0.status?.leader != nil }), diagnosis.severity < .critical {
            do {
                let alarms = try await context.withClient { try await $0.alarms() }
                diagnosis = ClusterDiagnosis(visits, alarms: alarms, reports: overview?.members ?? [])
                // Only Holdfast has an overview, and can list locks and queues.
                if overview != nil {
                    try await context.withClient { client in
                        diagnosis.add(await findingsOnLocks(client))
                        notes = await notesOnQueues(client, context)
                    }
                }
            } catch let error as HoldfastError {
                diagnosis.addFailedRead(error)
            }
        }
        return try show(
            diagnosis, summary + Advice.mirrorState(among: overview?.members ?? []),
            leaderReason: overview?.leaderReason ?? "", notes: notes, context)
    }

    /// The first page of the list has all deadlocks.
    private func findingsOnLocks(_ client: HoldfastClient) async -> [ClusterDiagnosis.Finding] {
        var request = InspectRequest()
        request.linearizable = true
        do throws(HoldfastError) {
            let listing = try await client.ask(.inspectLocks, request)
            let wait = listing.recoveryMilliseconds
            return listing.deadlocks.map { .init(severity: .warning, text: VisibleText.cell($0)) }
                + (wait > 0 ? [.init(severity: .none, text: RecoveryCommands.waiting(for: wait))] : [])
        } catch {
            if error.kind == .permissionDenied { return [] }
            return [.init(severity: .none, text: "the locks were not searched for deadlocks: \(error)")]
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

    private func show(
        _ diagnosis: ClusterDiagnosis, _ summary: String, leaderReason: String = "", notes: [String] = [],
        _ context: CommandContext
    ) throws(OutputClosed) -> ExitCode {
        let (findings, severity) = (
            diagnosis.findings + notes.map { .init(severity: .none, text: $0) }, diagnosis.severity
        )
        let lines = findings.map { "\($0.severity == .none ? "note" : $0.severity.name): \($0.text)" }
        try context.show(
            Lines(
                (severity == .none ? ["ok: \(summary)"] : []) + lines
                    + (leaderReason.isEmpty ? [] : ["note: \(leaderReason)"])),
            json: .members([
                "severity": .text(severity.name), "leader_reason": .text(leaderReason),
                "findings": .array(
                    findings.map { .members(["severity": .text($0.severity.name), "text": .text($0.text)]) }),
            ]), table: TextTable(["severity", "finding"], findings.map { [$0.severity.name, $0.text] }))
        return ExitCode(rawValue: severity.rawValue)
    }

    /// `clusters` has the given endpoints that have responded, by their clusters.
    private typealias Visits = (
        visits: [ClusterDiagnosis.Visit], clusters: [(identity: ClusterIdentity, endpoints: [String])]
    )

    /// Queries the members until all have applied the entries that were committed at the first query, or the time limit has passed.
    /// A healthy member needs milliseconds for this.
    private func visitUntilLevel(_ members: [Holdfast.Member], _ context: CommandContext) async -> Visits {
        let (first, clusters) = await visit(members, at: context.options.endpoints, context)
        var visits = first
        let committed = visits.compactMap(\.status?.committedIndex).max() ?? 0
        func isBehind(_ visit: ClusterDiagnosis.Visit) -> Bool { (visit.status?.appliedIndex ?? committed) < committed }
        let end = HoldfastClock().now + Self.timeLimit
        while visits.contains(where: isBehind), .now < end {
            guard (try? await HoldfastClock().sleep(for: Self.pauseBetweenLooks)) != nil else {
                return (visits, clusters)
            }
            // Not the others, of which one that is down would take the whole timeout again.
            let places = visits.indices.filter { isBehind(visits[$0]) }
            let answering = clusters.flatMap(\.endpoints)
            for (place, again) in zip(places, await visit(places.map { members[$0] }, at: answering, context).visits) {
                visits[place] = again
            }
        }
        for position in visits.indices where isBehind(visits[position]) { visits[position].missedIndex = committed }
        return (visits, clusters)
    }

    private static let timeLimit: Duration = .seconds(3)
    private static let pauseBetweenLooks: Duration = .milliseconds(250)

    /// Queries the given endpoints first, and then the advertised addresses of the members that did not respond there.
    /// Behind a gateway the advertised addresses may be unreachable.
    private func visit(_ members: [Holdfast.Member], at endpoints: [String], _ context: CommandContext) async -> Visits
    {
        let survey = EndpointSurvey(context: context)
        typealias Found = (status: MemberStatus, overview: ClusterOverview?, history: UInt64)
        func ask(_ endpoints: [String]) async -> [EndpointSurvey.Response<Found>] {
            await survey.ask(endpoints) { client throws(HoldfastError) in
                let status = try await client.status()
                // etcd has no overview, and a member that joins has none yet.
                let overview = status.appliedIndex > 0 ? try? await TopCommand.overview(client) : nil
                // A learner and a member without a leader may not respond to that call.
                let isAsked = overview != nil && status.leader != nil && !status.isLearner
                return (status, overview, isAsked ? try await client.clusterIdentity()?.history ?? 0 : 0)
            }
        }
        var visits = members.map { ClusterDiagnosis.Visit(member: $0, result: nil) }
        var given = await ask(endpoints)
        // An overview from before a timeout may still have the report of a member that has just stopped.
        if given.contains(where: { $0.content == nil }) {
            let again = await ask(given.filter { $0.content != nil }.map(\.endpoint))
            given = again + given.filter { $0.content == nil }
        }
        var clusters: [(identity: ClusterIdentity, endpoints: [String])] = []
        for response in given {
            guard case .success(let found) = response.result else { continue }
            let identity = ClusterIdentity(cluster: found.status.cluster, history: found.history)
            if let known = clusters.firstIndex(where: { !identity.differs(from: $0.identity) }) {
                clusters[known].endpoints.append(response.endpoint)
                if identity.history != 0 { clusters[known].identity = identity }
            } else {
                clusters.append((identity, [response.endpoint]))
            }
            guard let place = members.firstIndex(where: { $0.id == found.status.id }) else { continue }
            (visits[place].result, visits[place].overview) = (.success(found.status), found.overview)
        }
        let missing = visits.indices.filter { visits[$0].result == nil && !members[$0].clientURLs.isEmpty }
        func response(at url: String, in responses: [EndpointSurvey.Response<Found>]) -> EndpointSurvey.Response<Found>?
        {
            responses.first { url == $0.endpoint || url.hasSuffix("://\($0.endpoint)") }
        }
        let urls = missing.map { members[$0].clientURLs[0] }
        let all = given + (await ask(urls.filter { response(at: $0, in: given) == nil }))
        for (place, url) in zip(missing, urls) {
            switch response(at: url, in: all)?.result {
            case .success(let found) where found.status.id == members[place].id:
                (visits[place].result, visits[place].overview) = (.success(found.status), found.overview)
            case .success, nil:
                visits[place].result = .failure(
                    HoldfastError(.failed, .notApplied, "another member responds at \(url)"))
            case .failure(let error): visits[place].result = .failure(error)
            }
        }
        let known = visits.flatMap { $0.overview?.members ?? [] }
        for (place, url) in zip(missing, urls) {
            guard case .failure(let error) = visits[place].result else { continue }
            visits[place].report = known.first { $0.id == members[place].id.number && $0.report != nil }?.report
            guard visits[place].report == nil, context.options.user != nil, error.code != .unavailable else { continue }
            visits[place].probe = await probe([url], context).first?.content
        }
        return (visits, clusters)
    }

    /// Reads `/health`. It needs no login, which a member without a leader or without disk space cannot give.
    private func probe(_ endpoints: [String], _ context: CommandContext) async -> [EndpointSurvey.Response<HealthPage>]
    {
        await EndpointSurvey(context: context).ask(endpoints) { client throws(HoldfastError) in
            try HealthPage(await client.page("/health?exclude=migration"))
        }
    }
}
