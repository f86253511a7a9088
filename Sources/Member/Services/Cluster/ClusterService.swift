internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import MVCC
internal import Raft
internal import Replica
internal import Protobuf

/// etcdserverpb.Cluster: the list of members.
final class ClusterService: Service {
    static let methods: [EtcdMethod] = [.memberList, .memberAdd, .memberRemove, .memberUpdate, .memberPromote]

    unowned let member: ServiceHost

    init(_ member: ServiceHost) { self.member = member }

    @_optimize(none)
    func request(_ method: EtcdMethod, _ message: UnsafeRawBufferPointer, _ call: Call) throws(RequestError) {
        switch method {
        case .memberAdd: try add(member.decode(message), call)
        case .memberRemove: try remove(member.decode(message), call)
        case .memberUpdate: try update(member.decode(message), call)
        case .memberPromote: try promote(member.decode(message), call)
        default:
            let request: MemberListRequest = try member.decode(message)
            if request.linearizable {
                member.read(call) { [unowned self] () throws(RequestError) in respondList(call) }
            } else {
                respondList(call)
            }
        }
    }

    /// As in etcd, the header has no revision.
    private func respondList(_ call: Call) {
        let members = member.node.map { member.members(of: $0.raft.committedConfiguration) } ?? []
        call.respond(MemberListResponse(header: member.header(.zero), members: members).encoded())
    }
}
