import Holdfast
import Server
import ServerCommands
import Synchronization
import TestKit
import Testing

@testable import ClientCommands
@testable import CommandCore
@testable import KeyCommands
@testable import ServerConfiguration

/// Invalid command lines fail before any request is sent, and the error says what is allowed.
@Suite struct LineTests {
    @Test(arguments: [
        (["gte", "k"], "holdfast: unknown command gte: did you mean get?"),
        (["snaphsot"], "did you mean snapshot?"), (["status"], "did you mean check?"),
        (["set", "k", "v"], "did you mean put?"), (["topic", "create"], "did you mean configure?"),
        (["lock"], "missing NAME"), (["lock", "--list", "--", "true"], "runs no program"),
        (["xyz"], "unknown command xyz: use get, put"),
        (["get", "k", "--prefx"], "holdfast get: unknown flag --prefx: did you mean --prefix?"),
        (["get", "k", "-x9"], "unknown flag -x9; put -- before a word that begins with -"),
        (["get"], "missing KEY"), (["member"], "holdfast member: missing subcommand; use list, add"),
        (["make-mirror"], "missing DESTINATION"),
        (["get", ""], "add --prefix to select all keys"),
        (["get", "a", "b", "c"], "unexpected argument c"),
        (["get", "b", "a"], "END must be greater than KEY"),
        (["get", "a", "--prefix", "--from-key"], "--prefix and --from-key cannot be used together"),
        (["get", "a", "--keys-only", "--count-only"], "--keys-only and --count-only cannot be used together"),
        (["get", "a", "--limit"], "--limit requires a value"),
        (["get", "a", "--limit", "none"], "--limit none: use a number, 0 or higher"),
        (["get", "a", "--rev=1", "--rev=2"], "--rev is given twice"),
        (["get", "a", "--timeout", "5"], "use a time such as 5s, 500ms or 1m30s"),
        (["get", "a", "-w", "yaml"], "-w yaml: use simple, json, table, fields or protobuf"),
        (["get", "a", "--endpoints", "here"], "invalid endpoint here: use host:port"),
        (["put", "a", "b", "--lease", "x"], "--lease x: use a lease ID such as"),
        (["put", "a", "--hex", "b"], "a is not valid hexadecimal"),
        (["cas", "a", "b"], "missing expectation"),
        (["watch", "a", "b", "c"], "unexpected argument c: put -- before a program to run"),
        (["put", "a", "b", "--ignore-value"], "VALUE cannot be used with --ignore-value"),
        (["get", "a", "--sort-by", "size"], "use KEY, CREATE, MODIFY, VALUE or VERSION"),
        (["check", "-w", "fields"], "--write-out fields is not supported: use simple, json, table"),
        (["put", "a", "b", "--password", "x"], "--password requires --user"),
        (["lock", "a", "--shared", "--permits", "3"], "cannot be used together"),
        (["elect", "a"], "missing VALUE; to print the winner, use --observe"),
        (["elect", "--observe", "a", "b"], "cannot be used with VALUE or a program"),
        (["queue", "work", "q", "psql", "-h", "db"], "-h and --help take no arguments"),
        (["put", "k", "-h"], "put -- before a word that begins with -"),
        (["--timeout", "1s", "serve"], "put the flags after the command"),
    ])
    func `an error is one line that names what is allowed`(_ arguments: [String], _ problem: String) async {
        let result = await TestShell(endpoint: "127.0.0.1:1").run(arguments)
        expectTrue(result.code == 2 && result.output.isEmpty)
        #expect(result.errors.contains(problem))
    }

    @Test func `what is wrong with an argument cannot control the terminal`() async {
        let errors = Mutex<[UInt8]>([])
        let console = Console(
            write: { bytes, _ in
                errors.withLock { $0 += bytes }
                return true
            }, readInput: { [] }, isTerminal: { _ in true }, readSecret: { _ in nil }, readLine: { nil })
        let code = await ClientProgram(console: console, environment: [:]).run(["\u{1B}[2Jget"])
        expectEqual(code, 2)
        let text = errors.withLock { String(decoding: $0, as: UTF8.self) }
        expectTrue(text.contains("unknown command") && !text.contains("\u{1B}"))
    }

    private func parse(
        _ arguments: String..., environment: [String: String] = [:], dialect: Dialect = .holdfast
    ) throws -> ParsedArguments {
        let commands = CommandTable(others: []).commands
        let parser = ArgumentParser(commands: commands, environment: environment, dialect: dialect)
        guard case .run(_, let line) = try parser.parse(arguments) else { throw UsageError("", "that is help") }
        return line
    }

    @Test func `flags stand anywhere before two dashes, and what is behind them is taken as it is`() throws {
        let put = try parse("--timeout=2s", "put", "k", "--prev-kv", "--", "--hex")
        expectTrue(put.words == ["k", "--hex"] && put.options.timeout == .seconds(2) && put.options.notation == .text)
        let lock = try parse("lock", "-w", "json", "name", "--", "sh", "--ttl", "--")
        expectTrue(lock.words == ["name"] && lock.child == ["sh", "--ttl", "--"] && lock.options.format == .json)
    }

    @Test(arguments: ["-h", "--help", "--debug", "--shared", "--ttl=1s", "--", "help"])
    func `every word after the name of a program belongs to it`(_ word: String) throws {
        let line = try parse("lock", "job", "--wait=1s", "dump", word, "shop")
        expectTrue(line.child == ["dump", word, "shop"] && Array(line.flags.keys) == ["wait"])
    }

    @Test func `as etcdctl, a flag after the program is ambiguous`() throws {
        #expect(throws: UsageError.self) { try parse("lock", "job", "dump", "--debug", dialect: .etcdctl) }
        try expectEqual(parse("lock", "job", "--", "dump", "--debug", dialect: .etcdctl).child, ["dump", "--debug"])
        try expectEqual(parse("lock", "job", "dump", "shop", dialect: .etcdctl).child, ["dump", "shop"])
    }

    @Test(arguments: [
        ("HOLDFAST_ENDPOINT", "HOLDFAST_ENDPOINTS"), ("ETCDCTL_CA_CERT", "ETCDCTL_CACERT"),
        ("ETCDCTL_PEERS", "ETCDCTL_ENDPOINTS"),
    ])
    func `a misspelt variable does not leave its flag at the default`(_ name: String, _ meant: String) throws {
        let error = #expect(throws: UsageError.self) { try parse("get", "k", environment: [name: "a:1"]) }
        expectEqual(error?.problem.contains("rename it to \(meant)"), true)
        #expect(throws: Never.self) { try parse("get", "k", environment: [name: "a:1", meant: "a:1"]) }
    }

    @Test func `variables stand for the flags of all commands, and give way to them`() async throws {
        let environment = ["HOLDFAST_ENDPOINTS": "a:1,b:2", "HOLDFAST_WRITE_OUT": "table", "HOLDFAST_BASE64": "true"]
        let line = try parse("get", "YQ==", environment: environment)
        expectTrue(line.options.endpoints == ["a:1", "b:2"] && line.options.format == .table)
        expectEqual(line.options.notation, .base64)
        let own = try parse("get", "61", "--hex", "--endpoints", "c:3", environment: environment)
        expectTrue(own.options.endpoints == ["c:3"] && own.options.notation == .hex)
        let fenced = await TestShell(endpoint: "127.0.0.1:1", environment: ["HOLDFAST_FENCE": "mine"]).run(
            "put", "k", "v")
        expectTrue(fenced.code == 2 && fenced.errors.contains("HOLDFAST_FENCE mine: use a token"))
        let error = #expect(throws: UsageError.self) { try parse("get", "a", environment: ["HOLDFAST_TIMEOUT": "x"]) }
        expectEqual(error?.problem.hasPrefix("HOLDFAST_TIMEOUT x: use"), true)
    }

    @Test func `variables of etcdctl count after ours, and are never overridden in its scripts`() throws {
        let theirs = ["ETCDCTL_ENDPOINTS": "http://a:1, b:2", "ETCDCTL_KEY": "k", "ETCDCTL_COMMAND_TIMEOUT": "7s"]
        let line = try parse("get", "k", environment: theirs.merging(["ETCDCTL_HEX": "true"]) { $1 })
        expectTrue(line.options.endpoints == ["http://a:1", "b:2"] && line.options.timeout == .seconds(7))
        expectTrue(line.options.security.keyFile == "k" && line.options.writesEscapes && line.options.notation == .text)
        let both = try parse("get", "k", environment: theirs.merging(["HOLDFAST_ENDPOINTS": "c:3"]) { $1 })
        expectEqual(both.options.endpoints, ["c:3"])
        let error = #expect(throws: UsageError.self) {
            try parse("get", "k", environment: theirs.merging(["HOLDFAST_ENDPOINTS": "c:3"]) { $1 }, dialect: .etcdctl)
        }
        expectEqual(error?.problem.hasPrefix("HOLDFAST_ENDPOINTS and ETCDCTL_ENDPOINTS differ"), true)
        let flag = try parse("get", "k", "--endpoints=d:4", "--command-timeout", "1s", environment: theirs)
        expectTrue(flag.options.endpoints == ["d:4"] && flag.options.timeout == .seconds(1))
        let others = ["ETCDCTL_VERSION": "3.5", "ETCDCTL_API": "3", "HOLDFAST_PORT": "1", "HOLDFAST_KEY": "k"]
        expectTrue(try parse("get", "k", environment: others).flags.isEmpty)
        for (name, value) in ["ETCDCTL_API": "2", "ETCDCTL_DIAL_TIMEOUT": "x"] {
            #expect(throws: UsageError.self, "\(name)") { try parse("get", "k", environment: [name: value]) }
        }
    }

    @Test func `members can be found in DNS`() throws {
        let line = try parse(
            "get", "k", "-d", "a.test", "--insecure-discovery=false", environment: ["ETCDCTL_DISCOVERY_SRV_NAME": "x"])
        let discovery = try #require(line.options.discovery)
        expectTrue(discovery.domain == "a.test" && discovery.service == "x" && !discovery.acceptsInsecure)
        expectEqual(line.options.security.serverName, "a.test")
        let variables = line.options.variables(beside: [:])
        let again = try parse("get", "k", environment: variables)
        expectEqual(again.options.discovery, discovery)
        try expectEqual(
            parse("get", "k", environment: ["ETCDCTL_DISCOVERY_SRV": "a.test"]).options.discovery?.domain, "a.test")
        try expectNil(parse("get", "k").options.discovery)
        #expect(throws: UsageError.self) { try parse("get", "k", "--discovery-srv-name", "x") }
    }

    @Test func `flags are written as etcdctl takes them`() throws {
        let line = try parse("get", "k", "-wjson", "--endpoints", "a:1", "--endpoints=b:2", "--key", "f", "--cert=c")
        expectTrue(line.options.format == .json && line.options.endpoints == ["a:1", "b:2"])
        expectEqual(line.options.security.keyFile, "f")
        try expectEqual(parse("get", "k", "--insecure-transport=false").options.endpoints, ["https://127.0.0.1:2379"])
        try expectEqual(parse("get", "k", "--insecure-transport=true").options.endpoints, ["127.0.0.1:2379"])
        let lock = try parse("lock", "--ttl", "5", "name", "echo", "hi", "--", "--there")
        expectTrue(lock.words == ["name"] && lock.child == ["echo", "hi", "--", "--there"])
        expectEqual(
            ClientProgram.splitAtCommand(["--endpoints", "a", "-w=json", "snapshot", "save", "f"]).flags.count, 3)
    }

    @Test func `serve and gateway get their arguments unchanged, and have their own help`() async throws {
        let commands = ProgramCommands(program: "holdfast")
        let parser = ArgumentParser(commands: commands.entries, environment: [:])
        let flags = ["-name", "snapshot", "--", "--help"]
        for name in ["serve", "gateway"] {
            guard case .program(_, let given) = try parser.parse(commands.normalized([name] + flags)) else {
                throw UsageError(name, "it has no parser of its own")
            }
            expectEqual(given, flags)
        }
        await expectEqual(TestShell().run("help", "serve").output, ServerSettings.usage(of: .holdfast))
        #expect(await TestShell().run("help", "gateway").output.hasPrefix("Usage: etcd gateway start"))
    }

    @Test func `the version and the commands depend on the name of the program`() async {
        await expectEqual(TestShell().run("--endpoints", "a:1", "version").output, VersionText.text)
        await expectEqual(TestShell(dialect: .etcdctl).run("--version").output, Dialect.etcdctlVersion + "\n")
        expectEqual(ProgramCommands(program: "holdfast").normalized(["--version"]), ["serve", "--version"])
        let etcdutl = ProgramCommands(program: "/usr/bin/etcdutl")
        expectEqual(etcdutl.normalized([]), ["snapshot", "help"])
        expectEqual(etcdutl.problem(on: ["put", "k", "v"])?.contains("unknown command put"), true)
    }

    @Test func `help knows every command, and its examples can be read`() async throws {
        let snapshot = ProgramCommands(program: "holdfast").entries.filter { $0.name == "snapshot" }
        let table = CommandTable(others: snapshot)
        let overview = await TestShell().run("help")
        for entry in table.commands {
            expectTrue(overview.code == 0 && overview.output.contains("\n  \(entry.name) "))
            for path in entry.commands.isEmpty ? [[entry]] : entry.commands.map({ [entry, $0] }) {
                let (names, examples) = (path.map(\.name), path[path.count - 1].examples)
                let help = await TestShell().run(["help"] + names)
                expectTrue(help.output.split(separator: "\n").allSatisfy { $0.count <= 100 })
                expectTrue(help.output.hasPrefix("holdfast \(names.joined(separator: " "))") && !examples.isEmpty)
                for example in examples {
                    // The shell handles redirections.
                    let words = try ScriptWords.split(ArraySlice(example.line.utf8)).prefix {
                        !$0.hasPrefix("<") && $0 != ">"
                    }
                    let request = try ArgumentParser(commands: table.commands, environment: [:]).parse(Array(words))
                    if case .local = request { continue }
                    guard case .run(let make, let parsed) = request else { throw UsageError("", "that is help") }
                    _ = try make(parsed)
                }
            }
        }
    }
}
