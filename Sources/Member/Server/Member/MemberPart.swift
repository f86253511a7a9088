internal import Observability
internal import PeerTransport
internal import Raft
internal import Reactor
internal import ServerConfiguration
internal import Services

/// One job of a ``MemberServer``, with the state that only this job needs.
protocol MemberPart {
    var member: MemberServer { get }
}

extension MemberPart {
    var id: MemberID { member.id }
    var settings: ServerSettings { member.settings }
    var loop: EventLoop { member.loop }
    var log: Logger { member.log }
    var host: ServiceHost { member.host }
    var links: PeerLinks { member.links }
}
