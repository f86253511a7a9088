internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import LinuxSystem
internal import MVCC
internal import Protobuf
internal import Raft
internal import Replica
internal import ServerConfiguration
internal import ServiceCore

/// Membership changes of etcdserverpb.Cluster. Any member accepts them, and the leader decides.
extension ClusterService {
    func add(_ request: MemberAddRequest, _ call: Call) throws(RequestError) {
        let urls = try Self.peerURLs(request.peerURLs)
        let added = newMemberID()
        try change(request.isLearner ? .addLearner(added, peerURLs: urls) : .addVoter(added, peerURLs: urls), call) {
            header, members in
            let member = members.first { $0.id == added.rawValue }
            return MemberAddResponse(header: header, member: member, members: members).encoded()
        }
    }

    func remove(_ request: MemberRemoveRequest, _ call: Call) throws(RequestError) {
        try change(.remove(MemberID(request.id)), call) { MemberRemoveResponse(header: $0, members: $1).encoded() }
    }

    func update(_ request: MemberUpdateRequest, _ call: Call) throws(RequestError) {
        let urls = try Self.peerURLs(request.peerURLs)
        try change(.update(MemberID(request.id), peerURLs: urls), call) {
            MemberUpdateResponse(header: $0, members: $1).encoded()
        }
    }

    func promote(_ request: MemberPromoteRequest, _ call: Call) throws(RequestError) {
        if member.node.state.alarms.raised.contains(where: {
            $0.alarm.kind == .corrupt && $0.alarm.member == request.id
        }) {
            throw RequestError(
                .failedPrecondition, "holdfast: this learner has a CORRUPT alarm: remove it, and add it again")
        }
        try change(.promote(MemberID(request.id)), call) { MemberPromoteResponse(header: $0, members: $1).encoded() }
    }

    /// Responds with the new list of members, once the change is committed.
    private func change(
        _ step: MembershipChange.Step, _ call: Call, _ response: @escaping (ResponseHeader, [EtcdAPI.Member]) -> [UInt8]
    ) throws(RequestError) {
        let completion = { [unowned member] (reply: Reply) throws(RequestError) in
            switch reply {
            // As in etcd, the header has no revision.
            case .configuration(let configuration):
                call.respond(response(member.header(.zero), member.members(of: configuration)))
            // The peers reject this member as soon as they have committed its removal, so it may never get the result.
            case .rejected where step == .remove(member.id) && member.node.isRemoved:
                let others = member.members(of: member.node.raft.configuration).filter { $0.id != member.id.rawValue }
                call.respond(response(member.header(.zero), others))
            case .rejected(let rejection): throw RequestError(rejection)
            case .applied, .readable, .leader:
                throw member.unexpected("a change of the members has the result of another request")
            }
        }
        let change = MembershipChange([step], fences: try member.loggedFences(of: call))
        if !member.node.isBelowFloor {
            let request = Command.policy(.memberRequest(Array(step.auditText.utf8)))
            member.propose(try member.authorised(request, call))
        }
        member.submit(.changeMembership(change), call, .reply(completion))
    }

    /// A random ID that no present or removed member has. IDs are never reused.
    private func newMemberID() -> MemberID {
        while true {
            let member = MemberID(SystemRandom.seed())
            if member.rawValue != 0, !self.member.node.raft.configuration.contains(member),
                !self.member.node.state.members.isRemoved(member.rawValue)
            {
                return member
            }
        }
    }

    /// The URLs in canonical spelling and sorted order, each once. A URL at which no member can be reached is rejected:
    /// once it was committed, all members would keep dialing it.
    static func peerURLs(_ texts: [String]) throws(RequestError) -> [String] {
        guard !texts.isEmpty, texts.count <= Configuration.addressesMax else { throw RequestError(.memberBadURLs) }
        var urls: [String] = []
        for text in texts {
            do throws(Endpoint.Malformed) {
                let url = try Endpoint.read(text[...], hosts: .anyName)
                guard !url.isUnreachable else { throw Endpoint.Malformed(reason: "no other member can connect to it") }
                urls.append(url.description)
            } catch {
                throw RequestError(.memberBadURLs)
            }
        }
        return Set(urls).sorted { $0.utf8.lexicographicallyPrecedes($1.utf8) }
    }
}

extension MembershipChange.Step {
    fileprivate var auditText: String {
        func name(_ member: MemberID) -> String { String(member.rawValue, radix: 16) }
        return switch self {
        case .addVoter(let member, let urls): "add the member \(name(member)) at \(urls.joined(separator: ","))"
        case .addLearner(let member, let urls): "add the learner \(name(member)) at \(urls.joined(separator: ","))"
        case .promote(let member): "promote the learner \(name(member))"
        case .remove(let member): "remove the member \(name(member))"
        case .update(let member, let urls): "move the member \(name(member)) to \(urls.joined(separator: ","))"
        }
    }
}
