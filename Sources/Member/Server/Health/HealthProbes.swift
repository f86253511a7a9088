internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import HTTP1
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services

/// `/health`, `/livez`, `/readyz` and `/version`.
struct HealthProbes: MemberPart {
    unowned let member: MemberServer

    /// Timeout of a probe's linearizable read.
    private static let probeTimeout: Duration = .seconds(5)

    func serve(_ request: HTTP1Request, of session: HTTPSession) {
        var facts = self.facts()
        let reads = HealthEndpoints.reads(for: request, given: facts)
        if reads.contains(.serializable) { facts.serializableRead = .succeeded }
        guard reads.contains(.linearizable) else {
            session.respond(request, given: facts)
            return
        }
        host.submit(.read, deadline: loop.now + Self.probeTimeout, needsFloor: true) { [self] reply in
            switch reply {
            // A mirror is ready only if the request excludes `migration`. That option is for Kubernetes, whose services
            // and drains need ready pods even while the cluster is a mirror.
            case .readable
            where host.condition.unmet.contains(.noMigration) && !request.queryValues("exclude").contains("migration"):
                facts.linearizableRead = .failed(
                    reason: "no clients are served until a migration has finished, or a mirror takes over")
            case .readable: facts.linearizableRead = .succeeded
            case .rejected(let rejection):
                facts.linearizableRead = .failed(reason: host.requestError(for: rejection).message)
            case .applied, .configuration, .leader:
                facts.linearizableRead = .failed(reason: "the read has the result of another request")
            }
            session.respond(request, given: facts)
        }
    }

    func facts() -> HealthFacts {
        let node = host.node
        var facts = HealthFacts(hasLeader: node.raft.leader != nil, isLearner: host.condition.isLearner)
        facts.isWriteOutage = node.isWriteOutage
        facts.alarms = HealthFacts.alarms(node.state.alarms.raised.map(\.alarm), concerning: id.rawValue)
        if node.isSetBack {
            facts.lossReason =
                "the data directory was set back to an earlier copy: waiting for other members to report what is missing"
            facts.linearizableRead = .failed(reason: "not tried while this member waits for other members")
        } else if let lost = node.lostEntries {
            facts.lossReason =
                "recovering lost log entries from peers: entry \(lost.wanted.index.position) of \(lost.promised.index.position) is missing"
            facts.linearizableRead = .failed(reason: "not tried while the log is being repaired")
        }
        if node.isOutOfSpace {
            facts.diskFullReason = "no space left in \(settings.dataDirectory)"
            facts.linearizableRead = .failed(reason: "not tried while there is no disk space")
        }
        return facts
    }
}
