internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HTTP1
internal import JSON
internal import JSONAPI
internal import LinuxSystem
internal import Reactor
internal import Services

/// Repeats the calls that open pages have subscribed to, and pushes what has changed.
///
/// Each call passes through the JSON API, so the user's token and permissions are checked every time.
/// The member repeats at most one call per ``pace``: many different pages are updated less often, and cost no more.
final class PageFeeds {
    static let pagesMax = 1_000
    static let interval: Duration = .seconds(1)
    static let pace: Duration = .milliseconds(20)

    private unowned let member: MemberServer
    private var feeds: [PageSubscription.Call: PageFeed] = [:]
    private var pages: [ObjectIdentifier: [PageSubscription.Call]] = [:]
    private var timer: TimerID?

    init(member: MemberServer) { self.member = member }

    /// Responds to the session with a stream that lasts until ``remove(_:)``.
    func add(_ subscription: PageSubscription, of session: HTTPSession) throws(JSONAPIError) {
        guard pages.count < Self.pagesMax else {
            throw JSONAPIError(
                code: StatusCode.resourceExhausted.rawValue,
                message: "holdfast: this member already serves its maximum of \(Self.pagesMax) web pages")
        }
        pages[ObjectIdentifier(session)] = subscription.calls
        session.beginEvents()
        for (number, call) in subscription.calls.enumerated() where pages[ObjectIdentifier(session)] != nil {
            let feed = feeds[call] ?? PageFeed(call, from: session.peer, member)
            feeds[call] = feed
            feed.add(session, as: number)
        }
        timer = timer ?? member.loop.scheduleRepeating(every: Self.pace) { [unowned self] in repeatOldest() }
    }

    func remove(_ session: HTTPSession) {
        for call in pages.removeValue(forKey: ObjectIdentifier(session)) ?? [] { feeds[call]?.remove(session) }
    }

    private func repeatOldest() {
        var oldest: PageFeed?
        for (call, feed) in feeds {
            // Close an unused feed here and not in `remove`, which the feed's own link may have called.
            if feed.isUnused {
                feeds.removeValue(forKey: call)?.close()
            } else if let due = feed.due, due <= member.loop.now, due < oldest?.due ?? Instant(nanoseconds: .max) {
                oldest = feed
            }
        }
        oldest?.start()
        if feeds.isEmpty, let timer = timer.take() { member.loop.cancel(timer) }
    }

    func checkDeadlines() { for feed in feeds.values { feed.checkDeadlines() } }
}

/// One call, its last response, and the pages that receive it.
private final class PageFeed: JSONClient {
    private struct Subscriber {
        let session: HTTPSession
        /// The position of the call in the page's subscription.
        let number: Int
        /// Whether the page has the last response. One that does not read is skipped, and gets a whole response later.
        var isCurrent = false
    }

    private static let responseBytesMax = 4 << 20

    let peer: SocketAddress
    private let call: PageSubscription.Call
    private unowned let member: MemberServer
    private lazy var link = JSONLink(member: member, owner: self)
    private var subscribers: [Subscriber] = []
    private var last: Result<ResponsePieces, JSONAPIError>?
    let account: MemoryAccount
    /// The memory of the last response.
    private let memory: Reservation
    /// When to repeat the call; nil while it is in progress.
    private(set) var due: Instant? = Instant(nanoseconds: 0)

    init(_ call: PageSubscription.Call, from peer: SocketAddress, _ member: MemberServer) {
        (self.call, self.peer, self.member) = (call, peer, member)
        account = MemoryAccount(in: member.host.memory, of: "\(peer)", isConnection: false)
        memory = Reservation(for: .calls, in: account)
        account.close = { [weak self] in self?.dropPages() }
    }

    private func dropPages() {
        (last, memory.bytes, account.isClosed) = (nil, 0, false)
        for subscriber in subscribers { subscriber.session.endEvents() }
    }

    var isUnused: Bool { subscribers.isEmpty }

    func add(_ session: HTTPSession, as number: Int) {
        subscribers.append(Subscriber(session: session, number: number))
        // Repeat the call instead of sending the last response, because the auth token may have lost its permissions
        // since.
        if due != nil { start() }
    }

    func remove(_ session: HTTPSession) { subscribers.removeAll { $0.session === session } }

    func start() {
        due = nil
        link.start(call.request)
    }

    func close() { link.close() }

    func checkDeadlines() { link.checkDeadlines() }

    private func publish(_ result: Result<ResponsePieces, JSONAPIError>) {
        let earlier = (try? last?.get()) ?? ResponsePieces()
        let isSame =
            switch (last, result) {
            case (.success(let old)?, .success(let new)): old.pieces == new.pieces
            case (.failure(let old)?, .failure(let new)): old == new
            default: false
            }
        (last, due) = (result, member.loop.now + PageFeeds.interval)
        // Each form is encoded once for all pages.
        var encoded: [Bool: [UInt8]] = [:]
        var writes: [(HTTPSession, [UInt8])] = []
        for (index, subscriber) in subscribers.enumerated() where !(isSame && subscriber.isCurrent) {
            subscribers[index].isCurrent = !subscriber.session.isCongested
            guard subscribers[index].isCurrent else { continue }
            let data =
                encoded[subscriber.isCurrent]
                ?? Self.data(result, from: subscriber.isCurrent ? earlier : ResponsePieces())
            encoded[subscriber.isCurrent] = data
            writes.append((subscriber.session, Array("event: \(subscriber.number)\ndata: ".utf8) + data + [10, 10]))
        }
        // A write may close its session, which removes subscribers.
        for (session, event) in writes { session.write(event) }
    }

    private static func data(_ result: Result<ResponsePieces, JSONAPIError>, from earlier: ResponsePieces) -> [UInt8] {
        switch result {
        case .success(let pieces): pieces.edits(from: earlier).encoded
        case .failure(let error):
            JSONValue.members(["code": .number(error.code), "message": .text(error.message)]).encoded
        }
    }

    // MARK: JSONClient

    var isCongested: Bool { false }

    func respond(_ response: HTTP1Response) {
        guard response.body.count <= Self.responseBytesMax else {
            let message = "holdfast: the response has more than the \(Self.responseBytesMax) bytes that a page shows"
            return respond(JSONAPIError(code: StatusCode.resourceExhausted.rawValue, message: message))
        }
        memory.bytes = 0
        guard memory.raise(to: response.body.count) else {
            let message = "holdfast: this member has no memory for the response now; close some pages"
            return respond(JSONAPIError(code: StatusCode.resourceExhausted.rawValue, message: message))
        }
        publish(.success(ResponsePieces(response.body)))
    }

    func respond(_ rejection: JSONAPIError) {
        memory.bytes = 0
        publish(.failure(rejection))
        // End the streams of clients without a login, so that they do not use up the limit for users' pages.
        guard rejection.code == StatusCode.unauthenticated.rawValue || rejection.message == EtcdError.userEmpty.message
        else { return }
        for subscriber in subscribers { subscriber.session.endEvents() }
    }

    // A page subscribes only to methods with one response.
    func beginStream() {}
    func write(_ line: [UInt8]) {}
    func endStream(_ rejection: JSONAPIError?) {}
}
