internal import Coordination
internal import HTTP1
internal import JSONAPI
internal import Raft
internal import Replica
internal import Services
internal import WebPage

/// The web page on the client port.
struct WebPageServer: MemberPart {
    unowned let member: MemberServer
    let feeds: PageFeeds

    init(_ member: MemberServer) { (self.member, feeds) = (member, PageFeeds(member: member)) }

    func serve(_ route: PageRoute, _ request: HTTP1Request, of session: HTTPSession) {
        do throws(JSONAPIError) {
            switch route {
            case .unknown: session.respond(.text(404, "404 page not found\n"))
            // The web page sends this request to find a member with current data.
            case .file where request.query?.hasPrefix("leader&") == true && host.node.raft.leader == nil:
                session.respond(.text(503, "holdfast: no leader\n"))
            case .file(let file) where request.method == "GET" || request.method == "HEAD":
                session.respond(
                    HTTP1Response(status: 200, fields: [HTTP1Field("Content-Type", file.contentType)], body: file.bytes)
                )
            case .file:
                session.respond(.text(405, "Method Not Allowed\n", fields: [HTTP1Field("Allow", "GET, HEAD")]))
            case _ where request.method != "POST":
                session.respond(.text(405, "Method Not Allowed\n", fields: [HTTP1Field("Allow", "POST")]))
            // Pages of other origins can send this type only after a CORS preflight, which fails here.
            case _ where request.values(of: "content-type") != ["application/json"]:
                session.respond(.text(415, "holdfast: the Content-Type must be application/json\n"))
            case .events: try feeds.add(PageSubscription(request, member.json), of: session)
            case .call(let method): session.link.start(try JSONRequest(method, request, member.json.transcoder))
            }
        } catch {
            session.respond(error)
        }
    }

    /// The fields of the page's responses. With authentication, only users may learn the addresses of the members.
    var fields: [HTTP1Field] {
        let node = host.node
        let urls = node.raft.configuration.members.flatMap { node.state.members[$0.rawValue]?.clientURLs ?? [] }
        let sources = urls.compactMap { PageRoute.imageSource($0, hidesHost: node.state.auth.isEnabled) }
        return PageRoute.fields(images: Set(sources).sorted())
    }
}
