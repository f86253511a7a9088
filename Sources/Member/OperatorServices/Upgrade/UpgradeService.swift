internal import Coordination
internal import EtcdAPI
internal import HoldfastAPI
internal import Protobuf
internal import Raft
internal import Replica
package import ServiceCore

/// holdfast.v1.Upgrade: shows and raises the feature level of the cluster.
package final class UpgradeService: Service {
    private unowned let member: ServiceHost

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.upgradeStatus) { [self] _, call throws(RequestError) in
                member.read(call) { [unowned self] in respond(call) }
            },
            Route(.upgradeFinish) { [self] _, call throws(RequestError) in try finish(call) },
        ]
    }

    private func finish(_ call: Call) throws(RequestError) {
        let level = member.node.options.commandSet.level
        // The replica holds this write until it has checked all members and raised the level.
        try member.propose(
            .raiseFeatureLevel(level), call,
            .reply { [unowned self] reply throws(RequestError) in
                guard case .rejected(let reason) = reply else { return respond(call) }
                var error = member.requestError(for: reason)
                // Raising the level is a separate entry, which may be applied although this write never was.
                if case .featureLevel(_, let behind) = reason {
                    let names = behind.compactMap { member.node.state.members[$0.rawValue]?.name }
                    if !names.isEmpty, !member.node.isBelowFloor {
                        error.message += " (\(names.joined(separator: ", ")))"
                    }
                } else {
                    error.outcome = .unknown
                }
                throw error
            })
    }

    private func respond(_ call: Call) {
        let node = member.node
        var response = UpgradeResponse()
        response.header = member.header()
        response.featureLevel = UInt64(node.state.featureLevel)
        response.members = node.raft.configuration.members.map { id in
            let published = node.state.members[id.rawValue]
            var release = MemberRelease()
            (release.id, release.memberName) = (id.rawValue, published?.name ?? "")
            release.featureLevel = UInt64(published?.featureLevel ?? 0)
            return release
        }
        call.respond(response.encoded())
    }
}
