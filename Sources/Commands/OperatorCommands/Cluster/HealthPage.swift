internal import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import JSON

extension HoldfastError {
    /// Whether the error means an outage of the cluster, and not a problem of this user or a request to a learner.
    var meansOutage: Bool { kind == .unavailable && etcdError != .notSupportedForLearner }
}

/// What a member says at `/health`.
struct HealthPage: Hashable, Sendable {
    /// Nil if the member is healthy.
    let problem: String?

    init(_ page: [UInt8]) throws(HoldfastError) {
        var fields: [String: String] = [:]
        do {
            try page.withUnsafeBytes { bytes in
                var reader = JSONReader(bytes)
                try reader.beginObject()
                while let name = try reader.nextName() { fields[name] = try reader.readString() }
            }
        } catch {
            throw HoldfastError(.failed, .notApplied, "invalid response at /health")
        }
        let reason = fields["reason"] ?? ""
        problem =
            switch (fields["health"], reason) {
            case ("true", _): nil
            case (_, "RAFT NO LEADER"): "has no leader"
            case (_, "RAFT NO QUORUM FOR WRITES"): "has a leader, but no quorum can store entries"
            case (_, _) where reason.hasPrefix("DISK FULL:"): "has \(reason.dropFirst("DISK FULL:".count))"
            default: "is not healthy: \(reason)"
            }
    }

    /// For a cluster whose members cannot be listed, because none responds or the login fails.
    ///
    /// `/health` needs no login, which a member without a leader or without disk space cannot give.
    static func findings(after error: HoldfastError, _ context: CommandContext) async -> [Finding] {
        let survey = EndpointSurvey(context: context)
        let probes = await survey.ask(survey.given) {
            client throws(HoldfastError) in try HealthPage(await client.page("/health?exclude=migration"))
        }
        let pages = probes.compactMap(\.content)
        guard !pages.isEmpty else { return [Finding(.critical, "no member responds: \(error.message)")] }
        let isServing = pages.contains { $0.problem == nil }
        let text =
            isServing
            ? "only /health was checked, because the members cannot be listed: \(error.message)"
            : "no endpoint is healthy, so writes and logins fail there, and other members cannot be listed. Add their endpoints if they run; otherwise start them, and check the network and the disks."
        return [Finding(isServing && !error.meansOutage ? .warning : .critical, text)]
            + probes.compactMap { probe in
                let problem = probe.failure.map { "does not respond: \($0.message)" } ?? probe.content?.problem
                return problem.map { Finding(.warning, "\(probe.endpoint) \($0)") }
            }
    }
}
