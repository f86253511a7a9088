import HoldfastTestServer

/// The fault that happens at a certain call of a client.
enum Trouble: CaseIterable {
    case callIsLost
    case responseIsLost
    /// The session has expired, but the client does not know it.
    case sessionIsEnded
    /// The client was paused for longer than the session's TTL.
    case timeIsOver

    func fault(on server: TestServer) -> CallFault {
        switch self {
        case .callIsLost: .loseCall
        case .responseIsLost: .loseResponse
        case .sessionIsEnded: .precede { server.beginEndingSessions() }
        case .timeIsOver: .precede { server.beginAdvancing(by: .seconds(5)) }
        }
    }
}
