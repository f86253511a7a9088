package import ChildPrograms
package import Holdfast
package import JSON
internal import LinuxSystem
internal import Protobuf

/// The environment of a command: the cluster, the standard streams, and signal handling.
package struct CommandContext: Sendable {
    package var console: Console
    package var options: ClientOptions
    /// The environment variables for child processes.
    package let environment: [String: String]
    package let interruption: SignalHandler
    package var ignoresClosedOutput = false
    package let dialect: Dialect
    /// Nil for child processes.
    package let launcher: (any ProgramLauncher)?
    package var observer: (@Sendable (CommandEvent) -> Void)?

    /// Whether the output has names that others have chosen. They must not reverse the text of a log or a pager either.
    private let printsNames: Bool

    /// The fencing tokens from the parent process.
    package let fences: [FencingToken]

    package init(
        _ line: ParsedArguments, _ console: Console, _ environment: [String: String], _ interruption: SignalHandler,
        _ dialect: Dialect = .holdfast, _ launcher: (any ProgramLauncher)? = nil
    ) throws(UsageError) {
        (self.console, self.environment, self.interruption) = (console, environment, interruption)
        (self.dialect, self.launcher) = (dialect, launcher)
        (options, printsNames) = (line.options, line.command.hasPrefix("unique "))
        do { fences = try FencingToken.all(inEnvironment: environment) } catch { throw line.problem(error.message) }
    }

    /// A copy with the user's password. Prompts for the password if it is not given.
    package func withPassword(for line: ParsedArguments) async throws -> CommandContext {
        guard let name = options.userToPrompt else { return self }
        let secret = try await interruption.cancelling { try console.readPassword("Password of \(name): ") }
        guard let secret, !secret.isEmpty else {
            throw line.problem("missing password of \(name): set HOLDFAST_PASSWORD")
        }
        var context = self
        context.options.user = .init(name, password: String(decoding: secret, as: UTF8.self))
        return context
    }

    /// A copy with the endpoints from DNS, if `--discovery-srv` is given. They replace those of a variable.
    package func withDiscoveredMembers() async throws -> CommandContext {
        guard let discovery = options.discovery else { return self }
        let found = try await discovery.endpoints(within: options.timeout)
        for url in found.ignored { note("ignoring discovered insecure endpoint \(url)") }
        var context = self
        context.options.endpoints = found.used
        return context
    }

    /// The notation for printing keys and values. On a terminal it escapes control characters.
    package var notation: ByteNotation {
        guard options.notation == .text else { return options.notation }
        if options.writesEscapes { return .escapes }
        return console.isTerminal(.output) || options.format == .table ? .visible : .text
    }

    /// The value of `HOLDFAST_FENCE` for a child process, with an additional token.
    package func fenceText(adding token: FencingToken) -> String {
        (fences + [token]).map(\.description).joined(separator: " ")
    }

    /// Runs `body` with a client of the cluster.
    package func withClient<Result>(
        of endpoints: [String]? = nil, isolation: isolated (any Actor)? = #isolation,
        _ body: (HoldfastClient) async throws -> Result
    ) async throws -> Result {
        var options = options
        if let endpoints { options.endpoints = endpoints }
        let client = HoldfastClient(try options.configuration)
        // Cancelled automatically at the end of this scope.
        async let _ = client.run()
        return try await body(client)
    }

    /// Prints a response in the selected format. The other formats are not computed.
    ///
    /// - Parameters:
    ///   - members: members that `holdfast` adds to etcdctl's JSON.
    ///   - change: further differences of `holdfast`'s JSON.
    package func show(
        _ response: some PrintableResponse, _ simple: @autoclosure () -> Lines,
        adding members: @autoclosure () -> [(name: String, value: JSONValue)] = [],
        changing change: (JSONValue) -> JSONValue = { $0 }, table: @autoclosure () -> TextTable
    ) throws(OutputClosed) {
        switch options.format {
        case .simple: try write(simple())
        case .json:
            try write(
                Lines(json: json(dialect == .holdfast ? change(response.json) : response.json, adding: members())))
        case .table: try write(table().lines)
        case .fields:
            var fields = ResponseFields()
            response.write(to: &fields)
            try write(fields.lines)
        case .protobuf:
            guard console.write(response.encoded(), .output) || ignoresClosedOutput else { throw OutputClosed() }
        }
    }

    /// Prints the text and returns true in etcdctl's dialect: for commands of which etcdctl prints the same in every format.
    package func showAsEtcdctl(_ text: String) throws(OutputClosed) -> Bool {
        if dialect == .etcdctl { try write(Lines(text)) }
        return dialect == .etcdctl
    }

    /// Adds members to the object, except those that it already has. Does nothing in etcdctl's dialect.
    package func json(_ object: JSONValue, adding members: [(name: String, value: JSONValue)]) -> JSONValue {
        guard dialect == .holdfast, case .object(let known) = object else { return object }
        return .object(known + members.filter { member in !known.contains { $0.name == member.name } })
    }

    /// Prints a result in the selected format. The other formats are not computed.
    package func show(
        _ simple: @autoclosure () -> Lines, json: @autoclosure () -> JSONValue, table: @autoclosure () -> TextTable
    ) throws(OutputClosed) {
        switch options.format {
        case .simple: try write(simple())
        case .json: try write(Lines(json: json()))
        case .table: try write(table().lines)
        // Unreachable: commands that use this method do not support these formats.
        case .fields, .protobuf: break
        }
    }

    package func write(_ lines: Lines) throws(OutputClosed) {
        let bytes =
            console.isTerminal(.output)
            ? VisibleText.harmless(lines.bytes) : printsNames ? VisibleText.withoutDirections(lines.bytes) : lines.bytes
        guard console.write(bytes, .output) || ignoresClosedOutput else { throw OutputClosed() }
    }

    /// Replaces the line that shows progress, if standard error is a terminal. An empty text removes it.
    package func showProgress(_ text: String) {
        if console.isTerminal(.error) { _ = console.write(Array("\r\(text)\u{1B}[K".utf8), .error) }
    }

    /// Prints a message to standard error.
    package func note(_ text: String) {
        _ = console.write(VisibleText.harmless(Array("\(text)\n".utf8)), .error)
    }
}
