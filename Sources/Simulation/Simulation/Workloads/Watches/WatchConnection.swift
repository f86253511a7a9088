internal import MVCC

/// A stream between a watch client and a member. Messages of each direction arrive in order.
struct WatchConnection {
    enum Request {
        case create(session: Int, wantsProgress: Bool, number: Int64)
        case cancel(session: Int, number: Int64)
        case progress
    }

    let client: Int
    let member: Int
    /// The member's incarnation. The stream ends with it.
    let incarnation: UInt32
    /// The client has closed the stream or knows that it is broken.
    var isLost = false
    /// The stream's ID at the member; nil until the first request arrives there.
    var stream: WatchStreamID?

    private var requests: [Request] = []
    private var requestsTaken = 0
    private var responses: [WatchResponse] = []
    private var responsesArrived = 0
    private var responsesTaken = 0
    /// When the last message of each direction arrives.
    private var requestDue: UInt64 = 0
    private var responseDue: UInt64 = 0
    /// The numbers that the member gave to the watches, as far as the client knows.
    private var sessions: [(number: Int64, session: Int)] = []

    init(client: Int, member: Int, incarnation: UInt32) {
        self.client = client
        self.member = member
        self.incarnation = incarnation
    }

    /// Returns the time of arrival.
    mutating func send(_ request: Request, due: UInt64) -> UInt64 {
        requests.append(request)
        requestDue = max(requestDue, due)
        return requestDue
    }

    mutating func takeRequest() -> Request? {
        guard requestsTaken < requests.count else { return nil }
        requestsTaken += 1
        return requests[requestsTaken - 1]
    }

    /// Returns the time of arrival.
    mutating func respond(_ response: WatchResponse, due: UInt64) -> UInt64 {
        responses.append(response)
        responseDue = max(responseDue, due)
        return responseDue
    }

    mutating func responseArrived() { responsesArrived += 1 }

    mutating func takeResponse() -> WatchResponse? {
        guard responsesTaken < responsesArrived else { return nil }
        responsesTaken += 1
        return responses[responsesTaken - 1]
    }

    mutating func name(_ session: Int, _ number: Int64) { sessions.append((number, session)) }

    func session(called number: Int64) -> Int? { sessions.last { $0.number == number }?.session }

    func number(of session: Int) -> Int64? { sessions.last { $0.session == session }?.number }

    /// All watches that were created on it.
    var allSessions: [Int] { sessions.map(\.session) }
}
