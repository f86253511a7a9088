internal import Arguments

extension FlagTable {
    static let noDiscovery =
        "there is no discovery service; use --initial-cluster or --discovery-srv"
    private static let noProxy = "there is no v2 proxy; use \"holdfast gateway\""

    /// Membership, elections, discovery and proxies.
    static let cluster: [FlagRule] = [
        FlagRule("pre-vote", .boolean, always: "true", because: "elections always begin with a pre-vote"),
        // etcd's sample file sets this flag to false.
        FlagRule(
            "strict-reconfig-check", .boolean,
            meaningless: "a change of members that would lose the quorum is always rejected"),
        FlagRule(
            "initial-election-tick-advance", .boolean,
            meaningless: "a starting member waits for a leader for at most a sixth of an election timeout"),
        FlagRule(.learnersMax, .integer),
        FlagRule("experimental-max-learners", .integer, sameAs: .learnersMax),
        FlagRule(
            "next-cluster-version-compatible", .boolean, meaningless: "members of several releases always work together"
        ),
        FlagRule(.forceNewCluster, .boolean),
        FlagRule(.ignoresAlarm, .boolean),
        FlagRule(
            "experimental-wait-cluster-ready-timeout", .duration, meaningless: "a member serves as soon as it can"),
        FlagRule(
            "experimental-set-member-localaddr", .boolean, always: "false",
            because: "the system chooses the local address of connections to other members"),
        FlagRule("downgrade-check-time", .duration, meaningless: "there is no periodic check for a downgrade"),
        FlagRule(
            "experimental-downgrade-check-time", .duration, meaningless: "there is no periodic check for a downgrade"),

        FlagRule(.discoveryURL),
        FlagRule("discovery-fallback", .text, meaningless: noDiscovery),
        FlagRule("discovery-proxy", .text, always: "", because: noDiscovery),
        FlagRule(.discoveryEndpoints),
        FlagRule("discovery-token", .text, always: "", because: noDiscovery),
        FlagRule("discovery-dial-timeout", .duration, meaningless: noDiscovery),
        FlagRule("discovery-request-timeout", .duration, meaningless: noDiscovery),
        FlagRule("discovery-keepalive-time", .duration, meaningless: noDiscovery),
        FlagRule("discovery-keepalive-timeout", .duration, meaningless: noDiscovery),
        FlagRule("discovery-insecure-transport", .boolean, meaningless: noDiscovery),
        FlagRule("discovery-insecure-skip-tls-verify", .boolean, meaningless: noDiscovery),
        FlagRule("discovery-cert", .text, always: "", because: noDiscovery),
        FlagRule("discovery-key", .text, always: "", because: noDiscovery),
        FlagRule("discovery-cacert", .text, always: "", because: noDiscovery),
        FlagRule("discovery-user", .text, always: "", because: noDiscovery),
        FlagRule("discovery-password", .text, always: "", because: noDiscovery),

        FlagRule("proxy", .text, only: "off", because: noProxy),
        FlagRule("proxy-failure-wait", .time(.milliseconds), meaningless: noProxy),
        FlagRule("proxy-refresh-interval", .time(.milliseconds), meaningless: noProxy),
        FlagRule("proxy-dial-timeout", .time(.milliseconds), meaningless: noProxy),
        FlagRule("proxy-write-timeout", .time(.milliseconds), meaningless: noProxy),
        FlagRule("proxy-read-timeout", .time(.milliseconds), meaningless: noProxy),
    ]
}
