internal import Arguments
internal import ClientCommands
internal import Forwarder
internal import LocalCluster
internal import ServerCommands
internal import ServerConfiguration
internal import YAML

/// User-written input: configuration files, command lines, addresses, durations.
enum SettingsTargets {
    static let file = FuzzTarget(
        "settings-file", "configuration files in YAML or JSON", dictionary: yamlWords + flagNames,
        seeds: { files.map { Array($0.utf8) } }, check: checkFile)

    static let line = FuzzTarget(
        "command-lines", "command lines: a byte for the program, then arguments parted by line ends",
        dictionary: flagNames.map { "--" + $0 } + ["http://127.0.0.1:2379", "--prefix", "--write-out", "json", "5s"],
        seeds: lineSeeds, check: checkLine)

    static let values = FuzzTarget(
        "text-values", "URLs, lists of members, times and scripts",
        dictionary: ["http://", "https://", "[::1]", ":2379", "µs", "mod(", "value(", "put ", "get "],
        seeds: { texts.map { Array($0.utf8) } }, check: checkValue)

    private static let yamlWords = [
        "---", "- ", ": ", "|\n", ">-\n", "\t", "%YAML 1.2", "&a", "*a", "\u{FEFF}", "'", "\"",
    ]
    private static let flagNames = [
        "name", "data-dir", "listen-client-urls", "advertise-client-urls", "initial-cluster",
        "client-transport-security",
        "auto-compaction-retention", "heartbeat-interval", "quota-backend-bytes", "auth-token", "cors",
    ]

    // MARK: Files

    @Sendable
    private static func checkFile(_ input: [UInt8]) throws {
        if let node = try? YAMLReader.read(String(decoding: input, as: UTF8.self)) {
            try require(depth(of: node) <= YAMLLimits.depthMax + 1, "a document is not nested deeper than allowed")
        }
        switch SettingsParsers.settings(inFile: input) {
        case .run, .usage, .version: break
        case .rejected(let error): try requirePlainText("\(error)")
        }
    }

    private static func depth(of node: YAMLNode) -> Int {
        switch node.content {
        case .scalar: 0
        case .list(let nodes): 1 + (nodes.map(depth).max() ?? 0)
        case .map(let entries): 1 + (entries.map { depth(of: $0.value) }.max() ?? 0)
        }
    }

    private static let files = [
        """
        # etcd's own sample, in part
        name: 'm1'
        data-dir: /var/lib/etcd
        snapshot-count: 10000
        heartbeat-interval: 100
        quota-backend-bytes: 0
        listen-peer-urls: http://localhost:2380
        listen-client-urls: "http://localhost:2379"
        max-snapshots: 5
        cors:
        initial-cluster: >-
          m1=http://localhost:2380,
          m2=http://localhost:2390
        client-transport-security:
          cert-file:
          client-cert-auth: false
        log-outputs: [stderr]

        """,
        #"{"name":"m1","listen-client-urls":"http://127.0.0.1:2379","enable-pprof":true,"log-outputs":["stdout"]}"#,
        "%YAML 1.2\n---\nname: |\n  m1\nlog-outputs:\n- stderr\n- \"a\\x41\"\n...\n", "name: {a: [1, 2], 'b': ~}\r\n",
    ]

    // MARK: Command lines

    private static let holdfast = ProgramCommands(program: "holdfast")
    private static let etcdctl = ProgramCommands(program: "etcdctl")

    @Sendable
    private static func checkLine(_ input: [UInt8]) throws {
        guard let first = input.first else { return }
        let arguments = input.dropFirst().lines
        let problem: String?
        switch first % 6 {
        case 0:
            if case .rejected(let error) = ServerSettings.parse(arguments: arguments) {
                problem = "\(error)"
            } else {
                problem = nil
            }
        case 1: problem = ForwardingProgram.problem(on: arguments)
        case 2: problem = holdfast.problem(on: ["snapshot"] + arguments)
        case 3:
            do {
                _ = try ClusterCommand(arguments)
                problem = nil
            } catch {
                problem = error.description
            }
        default: problem = (first % 6 == 5 ? etcdctl : holdfast).problem(on: arguments)
        }
        if let problem { try requirePlainText(problem) }
    }

    @Sendable
    private static func lineSeeds() -> [[UInt8]] {
        let lines: [(UInt8, String)] = [
            (
                0,
                "--name=m1\n--data-dir\n/tmp/a\n--listen-client-urls=http://127.0.0.1:2379,http://[::1]:2379\n--advertise-client-urls\nhttp://a:1"
            ),
            (
                0,
                "--initial-cluster=m1=http://127.0.0.1:2380,m2=http://b:2380\n--name\nm1\n--auto-compaction-retention=1h\n--cors=https://a"
            ),
            (0, "--auth-token=jwt,sign-method=HS256,priv-key=/k,ttl=5m\n--quota-backend-bytes=-1\n--enable-pprof"),
            (1, "start\n--endpoints=a:1,b:2\n--retry-delay=30s\n--insecure-discovery"),
            (2, "save\nfile.db\n--endpoints\na:1"),
            (2, "restore\nfile.db\n--data-dir=/tmp/b\n--name\nm1\n--initial-cluster=m1=http://a:1"),
            (3, "up\n--members\n3\n--client-port=12379"),
            (3, "kill\nm2\n--data\n/tmp/c"), (4, "get\nkey\n--prefix\n-w=json\n--limit=3"),
            (4, "put\nkey\nvalue\n--lease=1f"),
            (4, "lock\njobs\n--ttl=10s\n--\nsleep\n5"), (5, "--endpoints=a:1\nwatch\nkey\n--rev=5\n--hex"),
            (5, "txn\n-i"),
            (4, "partitions\nconfigure\njobs\n--partitions=16\n--pause"), (4, "unique\nclaim\nemail\na@b\nann"),
        ]
        return lines.map { [$0.0] + Array($0.1.utf8) }
    }

    // MARK: Values

    @Sendable
    private static func checkValue(_ input: [UInt8]) throws {
        let text = String(decoding: input, as: UTF8.self)
        if let url = SettingsParsers.url(text) {
            try require(SettingsParsers.url(url) == url, "a URL that was read and written is the same")
        }
        if let members = SettingsParsers.members(text) {
            try require(SettingsParsers.members(members) == members, "members that were read and written are the same")
        }
        _ = DurationText.count(text, of: .milliseconds)
        if let duration = DurationText.read(text).map(DurationText.exact) {
            try require(DurationText.read(duration) != nil, "a time that was read and written is one")
        }
        _ = CommandParsers.transaction(text)
        try require(
            CommandParsers.exportedKeys(in: input, pieceBytes: 7)
                == CommandParsers.exportedKeys(in: input, pieceBytes: 1 << 20),
            "an export is the same in pieces of any size")
        try require(CommandParsers.notationsAreReversible(input), "keys and values are read as they were written")
    }

    private static let texts = [
        "http://127.0.0.1:2379", "https://[2001:db8::1]:2380", "http://example.org.:0",
        "m1=http://a:1,m2=https://[::]:2,m1=http://b:3",
        "1h30m5.25s", "-1.5ms", "100us", "7d",
        #"{"holdfast_export":1,"prefix":"a"}\#n{"key":"a\n","value_base64":"/wA="}\#n{"keys":1}\#n"#,
        "mod(\"config\") = \"42\"\nvalue(\"a\") != \"b\"\n\nput a \"x\\n\\x41\"\nget a --prefix\n\ndel a",
    ]
}
