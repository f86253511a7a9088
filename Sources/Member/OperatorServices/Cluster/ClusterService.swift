internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Protobuf
internal import Raft
internal import Replica
package import ServiceCore

/// etcdserverpb.Cluster: the list of members.
package final class ClusterService: Service {
    unowned let member: ServiceHost

    package init(_ member: ServiceHost) { self.member = member }

    package var routes: [Route] {
        [
            Route(.memberAdd, add), Route(.memberRemove, remove), Route(.memberUpdate, update),
            Route(.memberPromote, promote),
            Route(.memberList) { [self] request, call throws(RequestError) in
                guard request.linearizable else { return respondList(call) }
                member.read(call) { [unowned self] in respondList(call) }
            },
        ]
    }

    /// As in etcd, the header has no revision.
    private func respondList(_ call: Call) {
        let members = member.members(of: member.node.raft.committedConfiguration)
        call.respond(MemberListResponse(header: member.header(.zero), members: members).encoded())
    }
}
