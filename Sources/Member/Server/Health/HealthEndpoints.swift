internal import HTTP1
internal import JSON

/// The endpoints for health and version: `/health`, `/livez`, `/readyz` and `/version`, with the paths, parameters and texts of etcd 3.6.
///
/// A linearizable read takes time, so a response needs two steps: ``reads(for:given:)`` returns the reads to make,
/// and ``respond(_:given:versions:)`` creates the response once their results are in the facts. Both steps need the same facts:
/// if an alarm were cleared in between, the second step would lack the read that it then needs.
enum HealthEndpoints {
    /// The reads to make before the response; none if the result is known without them.
    static func reads(for request: HTTP1Request, given facts: HealthFacts) -> [HealthRead] {
        guard isRead(request) else { return [] }
        switch Route(path: request.path) {
        case .health:
            guard healthFailure(request, facts) == nil else { return [] }
            return [isSerializable(request) ? .serializable : .linearizable]
        case .checks(let checks):
            let wanted = remaining(checks, request)
            // A member without disk space, or without a part of its log,
            // is not ready whatever the leader responds. The request need not wait for that.
            if wanted.contains(.diskSpace), facts.diskFullReason != nil { return [.serializable] }
            if wanted.contains(.dataCorruption), facts.lossReason != nil { return [.serializable] }
            return (wanted.contains(.serializableRead) ? [.serializable] : [])
                + (wanted.contains(.linearizableRead) ? [.linearizable] : [])
        case .check(let check):
            switch check {
            case .serializableRead: return [.serializable]
            case .linearizableRead: return [.linearizable]
            case .dataCorruption, .nonLearner, .diskSpace: return []
            }
        case .version, .unknown:
            return []
        }
    }

    /// The response to the request; 404 for a path that is not one of these.
    static func respond(
        _ request: HTTP1Request, given facts: HealthFacts, versions: VersionFacts
    ) -> HTTP1Response {
        let route = Route(path: request.path)
        if route == .unknown { return .text(404, "404 page not found\n") }
        // etcd rejects HEAD here. Load balancers send it, and RFC 9110 §9.1 requires it wherever GET is supported.
        guard isRead(request) else {
            return .text(405, "Method Not Allowed\n", fields: [HTTP1Field("Allow", "GET, HEAD")])
        }
        switch route {
        case .health: return health(request, facts)
        case .checks(let checks): return report(remaining(checks, request), request, facts)
        case .check(let check): return report([check], request, facts)
        case .version: return version(versions)
        case .unknown: return .text(404, "404 page not found\n")
        }
    }

    /// The checks of a request to `/livez` or `/readyz`; none for others.
    static func checks(of request: HTTP1Request) -> [HealthCheck] {
        switch Route(path: request.path) {
        case .checks(let checks): remaining(checks, request)
        case .check(let check): [check]
        case .health, .version, .unknown: []
        }
    }

    private enum Route: Hashable {
        case health
        case checks([HealthCheck])
        case check(HealthCheck)
        case version
        case unknown

        private static let livez: [HealthCheck] = [.serializableRead]
        private static let readyz: [HealthCheck] = [
            .dataCorruption, .serializableRead, .linearizableRead, .nonLearner, .diskSpace,
        ]

        init(path: String) {
            switch path {
            case "/health": self = .health
            case "/livez": self = .checks(Self.livez)
            case "/readyz": self = .checks(Self.readyz)
            case "/version": self = .version
            default:
                let one =
                    Self.livez.first { path == "/livez/\($0.rawValue)" }
                    ?? Self.readyz.first { path == "/readyz/\($0.rawValue)" }
                self = one.map { .check($0) } ?? .unknown
            }
        }
    }

    private static func isRead(_ request: HTTP1Request) -> Bool {
        request.method == "GET" || request.method == "HEAD"
    }

    private static func isSerializable(_ request: HTTP1Request) -> Bool {
        request.queryValues("serializable").first == "true"
    }

    /// The checks that the request does not exclude. Excluding an unknown check has no effect.
    private static func remaining(_ checks: [HealthCheck], _ request: HTTP1Request) -> [HealthCheck] {
        let excluded = request.queryValues("exclude")
        return checks.filter { !excluded.contains($0.rawValue) }
    }

    /// Why `/health` fails without a read; nil if a read must decide.
    private static func healthFailure(_ request: HTTP1Request, _ facts: HealthFacts) -> String? {
        let excluded = request.queryValues("exclude")
        if let alarm = facts.alarms.first(where: { !excluded.contains($0.rawValue) }) {
            return "ALARM \(alarm.rawValue)"
        }
        if let reason = facts.diskFullReason, !excluded.contains(HealthFacts.Alarm.noSpace.rawValue) {
            return "DISK FULL:\(reason)"
        }
        guard !isSerializable(request) else { return nil }
        return !facts.hasLeader ? "RAFT NO LEADER" : facts.isWriteOutage ? "RAFT NO QUORUM FOR WRITES" : nil
    }

    private static func health(_ request: HTTP1Request, _ facts: HealthFacts) -> HTTP1Response {
        let read = isSerializable(request) ? facts.serializableRead : facts.linearizableRead
        let failure = healthFailure(request, facts) ?? HealthCheck.failure(of: read).map { "RANGE ERROR:\($0)" }
        guard let failure else { return .text(200, #"{"health":"true","reason":""}"#) }
        return .text(503, #"{"health":"false","reason":\#(quoted(failure))}"# + "\n")
    }

    private static func report(
        _ checks: [HealthCheck], _ request: HTTP1Request, _ facts: HealthFacts
    ) -> HTTP1Response {
        var lines = ""
        var hasFailed = false
        for check in checks {
            if let failure = check.failure(facts) {
                hasFailed = true
                lines += "[-]\(check.rawValue) failed: \(failure)\n"
            } else {
                lines += "[+]\(check.rawValue) ok\n"
            }
        }
        if hasFailed { return .text(503, lines + "\n") }
        return .text(200, (request.queryValues("verbose").isEmpty ? "" : lines) + "ok\n")
    }

    private static func version(_ versions: VersionFacts) -> HTTP1Response {
        let server = quoted(versions.server)
        let cluster = quoted(versions.cluster ?? "not_decided")
        let storage = quoted(versions.storage ?? "unknown")
        return .json(200, #"{"etcdserver":\#(server),"etcdcluster":\#(cluster),"storage":\#(storage)}"#)
    }

    private static func quoted(_ text: String) -> String {
        String(decoding: JSONValue.text(text).encoded, as: UTF8.self)
    }
}

/// A read that must be made before the response to a health request.
enum HealthRead: Hashable, Sendable {
    /// From the local state, at once.
    case serializable
    /// Confirmed by the leader. Takes a round trip, and times out without a leader.
    case linearizable
}

/// A check of `/livez` or `/readyz`, with etcd's name for it.
enum HealthCheck: String, CaseIterable {
    case dataCorruption = "data_corruption"
    case serializableRead = "serializable_read"
    case linearizableRead = "linearizable_read"
    case nonLearner = "non_learner"
    /// Only in Holdfast: etcd does not check the disk.
    case diskSpace = "disk_space"

    /// Why the check fails; nil if it passes.
    func failure(_ facts: HealthFacts) -> String? {
        switch self {
        case .dataCorruption: facts.alarms.contains(.corrupt) ? "alarm activated: CORRUPT" : facts.lossReason
        case .serializableRead: Self.failure(of: facts.serializableRead)
        case .linearizableRead: Self.failure(of: facts.linearizableRead)
        case .nonLearner: facts.isLearner ? "not supported for learner" : nil
        case .diskSpace: facts.diskFullReason
        }
    }

    /// Why a read counts as failed; nil if it succeeded. A read that was not made counts as failed.
    static func failure(of read: HealthFacts.ReadResult?) -> String? {
        switch read {
        case .succeeded: nil
        case .failed(let reason): reason
        case nil: "no read was tried"
        }
    }
}
