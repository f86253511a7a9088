/// Raft's heartbeat interval and election timeout, if they are not the members' defaults.
public struct MemberTiming: Hashable, Sendable {
    /// Both in milliseconds; nil for the member's default.
    public var heartbeatInterval: Int?
    public var electionTimeout: Int?

    public init(heartbeatInterval: Int? = nil, electionTimeout: Int? = nil) {
        self.heartbeatInterval = heartbeatInterval
        self.electionTimeout = electionTimeout
    }

    /// The members' defaults, and the minimum election timeout in heartbeats. All are equal to etcd's.
    static let defaultHeartbeat = 100
    static let defaultElection = 1000
    private static let heartbeatsMin = 5

    /// Why members would reject these values; nil if they are valid.
    var contradiction: String? {
        let heartbeat = heartbeatInterval ?? Self.defaultHeartbeat
        let election = electionTimeout ?? Self.defaultElection
        guard heartbeatInterval != nil || electionTimeout != nil, election / Self.heartbeatsMin < heartbeat else {
            return nil
        }
        let defaults =
            heartbeatInterval == nil || electionTimeout == nil
            ? " (\(Self.defaultHeartbeat) and \(Self.defaultElection) unless given)" : ""
        return
            "--election-timeout \(election) and --heartbeat-interval \(heartbeat)\(defaults): the election timeout must"
            + " be at least \(Self.heartbeatsMin) heartbeats"
    }
}
