/// An error to which the connection itself responds. The connection is then closed, because it is not certain where the next request begins.
struct HTTP1Error: Error, Hashable {
    var status: Int
    var reason: String

    init(_ status: Int, _ reason: String) {
        self.status = status
        self.reason = reason
    }

    static func malformed(_ reason: String) -> HTTP1Error { HTTP1Error(400, reason) }

    var response: HTTP1Response { .text(status, reason + "\n") }
}
