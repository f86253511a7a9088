internal import Coordination

/// The commands that the operator runs. ``CommandRunner`` fails a run that uses another command or flag.
enum OperatorCommands {
    /// Each command, with the long names of the flags that are drawn for it.
    static let lines: [String: [String]] = [
        "snapshot status": ["write-out", "identity"],
        "snapshot list": ["write-out", "identity"],
        "snapshot restore": [
            "name", "data-dir", "initial-cluster", "initial-cluster-token", "initial-advertise-peer-urls",
            "config-file", "single-member", "to-time", "to-revision", "bump-revision", "keep-revisions",
            "expire-leases",
            "keep-registries", "drop-registries", "allow-no-auth", "restore-access", "skip-hash-check",
            "mark-compacted",
            "initial-memory-map-size", "wal-dir", "identity", "config-file",
        ],
        "history": ["prefix", "limit"],
        "undo": ["to-revision", "to-time", "from", "identity", "yes", "seen-revision", "delete-extra"],
        "export": [],
        "import": ["yes", "seen-revision", "delete-extra"],
        "make-mirror": [
            "prefix", "rev", "reset", "name", "max-txn-ops", "dest-prefix", "no-dest-prefix", "allow-no-auth",
        ] + destination,
        "mirror start": ["from", "to", "prefix", "allow-no-auth"] + destination,
        "mirror status": ["to"] + destination,
        "mirror verify": ["from", "to"] + destination,
        "mirror takeover": ["from", "to", "force"] + destination,
        "mirror drop": ["to"] + destination,
        "recovery finish": [],
        "check": [],
        "lock": ["list", "break"],
        "lease revoke": ["now"],
        "partition evict": [],
        "topic reset": ["to"],
        "migrate": ["from", "to", "follow-only", "abort", "lease-grace", "drop-registries"] + destination,
        "relay": ["from", "to", "into", "name", "wait-for", "reset"] + destination,
        "auth enable": ["add-root"],
        "auth disable": [],
        "upgrade status": [],
        "upgrade finish": [],
        "member list": [],
        "member add": ["peer-urls", "learner"],
        "member remove": [],
        "member promote": [],
        "member update": ["peer-urls"],
        "move-leader": [],
    ].merging(clearedTables.map { ("quota clear \($0.key)", []) }) { $1 }

    /// The tables that the operator clears; in a spare cluster, because other clients need them. Clearing waiting calls
    /// makes no log entry.
    static let clearedTables: KeyValuePairs<String, Reclaim.Table?> = [
        "client-ids": .clientIDs, "request-ids": .requestIDs, "tokens": .tokens, "audit": .audit, "fences": .fences,
        "registry-history": .registryHistory, "waiting-calls": nil,
    ]

    /// Why a `command`, or a `command --flag`, cannot run in a simulation.
    static let exceptions = Dictionary(
        uniqueKeysWithValues: lines.filter { $0.value.contains("dest-user") }.keys.flatMap { command in
            ["dest-cacert", "dest-cert", "dest-key"].map { ("\(command) --\($0)", "TLS is not simulated") }
        })

    private static let destination = ["dest-user", "dest-password", "dest-insecure-transport"]
}
