/// v3lockpb.Lock.
extension AnyMethod {
    package static let ofLock: [AnyMethod] = [.lock, .unlock]

    public static let lock = Method<LockRequest, LockResponse>(
        "/v3lockpb.Lock/Lock", .waiting, json: .etcd(["/v3/lock/lock"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let unlock = Method<UnlockRequest, UnlockResponse>(
        "/v3lockpb.Lock/Unlock", .unary, json: .etcd(["/v3/lock/unlock"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
}

/// v3electionpb.Election.
extension AnyMethod {
    package static let ofElection: [AnyMethod] = [
        .electionCampaign, .electionProclaim, .electionLeader, .electionObserve, .electionResign,
    ]

    public static let electionCampaign = Method<CampaignRequest, CampaignResponse>(
        "/v3electionpb.Election/Campaign", .waiting, json: .etcd(["/v3/election/campaign"]), page: .none,
        access: .byContents, effect: .plainWrite, needs: .write)
    public static let electionProclaim = Method<ProclaimRequest, ProclaimResponse>(
        "/v3electionpb.Election/Proclaim", .unary, json: .etcd(["/v3/election/proclaim"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
    public static let electionLeader = Method<LeaderRequest, LeaderResponse>(
        "/v3electionpb.Election/Leader", .unary, json: .etcd(["/v3/election/leader"]), page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let electionObserve = Method<LeaderRequest, LeaderResponse>(
        "/v3electionpb.Election/Observe", .serverStreaming, json: .etcd(["/v3/election/observe"]), page: .none,
        access: .byContents, effect: .read, needs: .read)
    public static let electionResign = Method<ResignRequest, ResignResponse>(
        "/v3electionpb.Election/Resign", .unary, json: .etcd(["/v3/election/resign"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: .write)
}
