internal import MVCC

/// One watch from its creation to its end, as its client saw it.
struct WatchSession: Sendable {
    let client: Int
    let member: Int
    let interest: WatchFilter
    /// The requested start revision; 0 for the next one.
    let start: Int64
    /// The response that confirmed its creation.
    var created: WatchResponse?
    /// The responses since then, in order.
    var received: [WatchResponse] = []
    /// Whether the client has received its cancellation.
    var hasEnded = false

    init(client: Int, member: Int, interest: WatchFilter, start: Int64) {
        self.client = client
        self.member = member
        self.interest = interest
        self.start = start
    }

    /// A description for violations.
    var name: String {
        let range = String(decoding: interest.range.key, as: UTF8.self)
        let kind = interest.range.isSingleKey ? "" : "…"
        return "w\(client + 1)'s watch of \(range)\(kind) from \(start) on m\(member + 1)"
    }
}
