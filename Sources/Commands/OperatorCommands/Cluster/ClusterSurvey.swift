internal import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// What the endpoints of a cluster say about it, for `check`.
///
/// One member that knows the leader is enough, because its overview has the problems of all. Only without such a member does the survey
/// visit the advertised addresses, which may be unreachable, or all the same behind a load balancer.
struct ClusterSurvey {
    struct View: Sendable {
        var status: MemberStatus
        /// Nil for etcd, and for a member that joins.
        var overview: ClusterOverview?
        var identity: ClusterIdentity
    }

    /// How long the members may take to report and to catch up. Healthy ones need milliseconds.
    private static let timeLimit: Duration = .seconds(3)
    private static let pauseMax: Duration = .milliseconds(250)

    private let endpoints: EndpointSurvey
    private var context: CommandContext { endpoints.context }
    /// The newest first.
    private(set) var responses: [EndpointSurvey.Response<View>] = []
    /// For servers without an exact overview: the members, and the last entry that was committed when they first responded.
    private var visited: (members: [Holdfast.Member], index: UInt64) = ([], 0)

    /// Queries `--endpoints`.
    init(_ context: CommandContext) async {
        endpoints = EndpointSurvey(context: context)
        await ask(endpoints.given)
    }

    private var views: [View] { responses.compactMap(\.content) }

    /// The endpoints that have responded, by their clusters.
    var clusters: [(identity: ClusterIdentity, endpoints: [String])] {
        var clusters: [(identity: ClusterIdentity, endpoints: [String])] = []
        for response in responses {
            guard let identity = response.content?.identity else { continue }
            if let known = clusters.firstIndex(where: { !identity.differs(from: $0.identity) }) {
                clusters[known].endpoints.append(response.endpoint)
                if identity.history != 0 { clusters[known].identity = identity }
            } else {
                clusters.append((identity, [response.endpoint]))
            }
        }
        return clusters
    }

    /// The exact overview that knows most: that of the leader, or of a member that has one. Nil if only other servers have one.
    private var best: View? {
        func rank(_ view: View) -> (Int, Int) {
            (
                view.status.leader == nil ? 0 : view.status.leader == view.status.id ? 2 : 1,
                view.overview?.members.count { $0.report != nil } ?? 0
            )
        }
        let isLed = views.contains { $0.status.leader != nil }
        return views.filter { $0.overview?.exact == true && ($0.status.leader != nil || !isLed) }.max {
            rank($0) < rank($1)
        }
    }

    /// Queries further members if the endpoints do not know enough. Call it only if one of them has responded.
    mutating func complete() async throws {
        guard best?.status.leader == nil, let cluster = views.first?.identity else { return }
        let listed = best == nil ? try await members() : []
        let urls =
            best?.overview?.members.map { ($0.id, $0.clientURLs) } ?? listed.map { ($0.id.number, $0.clientURLs) }
        let missing = urls.filter { view(of: $0.0) == nil && error(at: $0.1) == nil }
        // An exact overview has already waited for these members, so that time is subtracted.
        let timeout = context.options.timeout
        let rest = best == nil ? timeout : max(timeout - Self.timeLimit, timeout / 4)
        await ask(missing.compactMap(\.1.first), of: cluster, within: rest)
        guard best == nil else { return }
        visited.members = listed.isEmpty ? try await members() : listed
        visited.index = views.map(\.status.committedIndex).max() ?? 0
        // An overview from before a timeout may still have the report of a member that has just stopped.
        var isOutdated = views.count < responses.count
        let (end, responding) = (HoldfastClock().now + Self.timeLimit, responses.filter { $0.content != nil })
        while isOutdated || health([]).problems.contains(where: { $0.kind == .behind }), .now < end {
            if !isOutdated { try await HoldfastClock().sleep(for: Self.pauseMax) }
            await ask(responding.map(\.endpoint), of: cluster)
            isOutdated = false
        }
    }

    /// The problems of the cluster, and those that only this client has.
    ///
    /// - Parameter alarms: for servers without an exact overview.
    func overview(alarms: [AlarmMember] = []) -> ClusterOverview {
        var overview = best?.overview ?? views.compactMap(\.overview).first ?? ClusterOverview()
        if best == nil { health(alarms).describe(in: &overview) }
        for member in overview.members {
            if member.report != nil, view(of: member.id) == nil, let error = error(at: member.clientURLs) {
                overview.findings.append(
                    Finding(.warning, "\(member.name) runs, but does not serve this client: \(error.message)"))
            } else if member.report == nil, let own = view(of: member.id)?.overview?.member(member.id)?.report {
                let texts = (own.leader == 0 ? ["it has no leader"] : []) + own.problems.map(\.text)
                overview.findings.append(
                    Finding(
                        .warning,
                        (["\(member.name) runs, but its messages do not reach every member"] + texts).joined(
                            separator: "; ")))
            }
        }
        // An endpoint that no member advertises may still lead to a member that has not responded.
        if overview.members.contains(where: { $0.report != nil && view(of: $0.id) == nil }) {
            let advertised = overview.members.flatMap(\.clientURLs)
            for endpoint in endpoints.given where !advertised.contains(where: { Self.names($0, endpoint) }) {
                guard let error = responses.first(where: { $0.endpoint == endpoint })?.failure else { continue }
                overview.findings.append(Finding(.warning, "the endpoint \(endpoint) fails: \(error.message)"))
            }
        }
        return overview
    }

    private static func names(_ url: String, _ endpoint: String) -> Bool {
        url == endpoint || url.hasSuffix("://\(endpoint)")
    }

    private func members() async throws -> [Holdfast.Member] {
        try await context.withClient { try await $0.members(.local) }
    }

    private func view(of member: UInt64) -> View? { views.first { $0.status.id.number == member } }

    private func error(at urls: [String]) -> HoldfastError? {
        responses.first { response in
            response.content == nil
                && urls.contains { Self.names($0, response.endpoint) }
        }?.failure
    }

    /// - Parameter cluster: responses from other clusters are left out.
    private mutating func ask(
        _ addresses: [String], of cluster: ClusterIdentity? = nil, within timeout: Duration? = nil
    ) async {
        var survey = endpoints
        survey.context.options.timeout = timeout ?? context.options.timeout
        let new = await survey.ask(addresses) { client throws(HoldfastError) in
            try await Self.view(at: client)
        }
        responses = new.filter { $0.content?.identity.differs(from: cluster) != true } + responses
    }

    private static func view(at client: HoldfastClient) async throws(HoldfastError) -> View {
        var status = try await client.status()
        // A member that joins has no overview yet, and one that has just started cannot be told from it.
        let end = HoldfastClock().now + timeLimit
        while status.appliedIndex == 0, .now < end, (try? await HoldfastClock().sleep(for: pauseMax / 4)) != nil {
            status = try await client.status()
        }
        let overview = status.appliedIndex > 0 ? try? await settledOverview(client) : nil
        if overview?.exact == true, let id = overview?.header?.memberID, let own = overview?.member(id)?.report {
            // The overview is newer than the status, and behind a load balancer it may be from another member.
            (status.id, status.leader) = (MemberID(id), own.leader == 0 ? nil : MemberID(own.leader))
        }
        // A learner and a member without a leader may not respond to that call.
        let isAsked = overview != nil && status.leader != nil && !status.isLearner
        let history = isAsked ? try await client.clusterIdentity()?.history ?? 0 : 0
        return View(status: status, overview: overview, identity: .init(cluster: status.cluster, history: history))
    }

    static func settledOverview(_ client: HoldfastClient) async throws -> ClusterOverview {
        var (request, pause) = (InspectRequest(), Duration.milliseconds(1))
        request.exact = true
        var overview: ClusterOverview = try await client.ask(.inspectCluster, request)
        var waited = Duration.zero
        let end = HoldfastClock().now + timeLimit
        // The sum of the pauses counts too: a process that was stopped for a while has not asked often enough.
        while !overview.next.isEmpty, .now < end || waited < pauseMax {
            try await HoldfastClock().sleep(for: pause)
            (request.from, waited, pause) = (overview.next, waited + pause, min(pause * 2, pauseMax))
            overview = try await client.ask(.inspectCluster, request)
        }
        return overview
    }
}

// MARK: Without an overview, as on etcd

extension ClusterSurvey {
    /// What a member would have computed, from the status of each member.
    private func health(_ alarms: [AlarmMember]) -> ClusterHealth {
        let members = visited.members.map(describe)
        let leader = members.first { $0.overview.report?.leader == $0.overview.id }
        var health = ClusterHealth(observer: "this client", members: members, leader: leader?.overview.name)
        (health.alarms, health.isExact, health.requiredIndex) = (alarms, true, visited.index)
        health.isEtcd = views.allSatisfy { $0.overview == nil }
        health.isWriteOutage = views.contains { $0.overview?.writeOutage == true }
        return health
    }

    private func describe(_ listed: Holdfast.Member) -> ClusterHealth.Member {
        let (id, view) = (listed.id.number, view(of: listed.id.number))
        let known = (view?.overview ?? views.compactMap(\.overview).first)?.member(id)
        var overview = known ?? MemberOverview()
        (overview.id, overview.name) = (id, listed.name.isEmpty ? "member \(listed.id)" : listed.name)
        (overview.clientURLs, overview.entriesBehind) = (listed.clientURLs, 0)
        // In etcd an added member counts for the quorum at once.
        if known == nil { (overview.nonVoter, overview.version) = (listed.isLearner, "") }
        if let status = view?.status {
            if views.allSatisfy({ $0.overview == nil }) { overview.version = status.version }
            overview.report = overview.report ?? MemberReport(status)
            overview.report?.applied = status.appliedIndex
            overview.report?.leader = status.leader?.number ?? 0
        }
        var member = ClusterHealth.Member(overview)
        (member.peerURLs, member.hasStarted) = (listed.peerURLs, !listed.name.isEmpty)
        member.error = error(at: listed.clientURLs)?.message ?? "another member responds at its client URL"
        return member
    }
}

extension MemberReport {
    fileprivate init(_ status: MemberStatus) {
        self.init()
        (storeBytes, quotaBytes) = (UInt64(clamping: status.storeBytes), UInt64(clamping: status.storeBytesMax))
        problems = status.errors.map { Finding(.warning, $0) }
    }
}

extension ClusterOverview {
    fileprivate func member(_ id: UInt64) -> MemberOverview? { members.first { $0.id == id } }
}
