import ClientCommands
import LinuxSystem
import ServerCommands
import Synchronization
import TimeTestKit

/// Runs commands with prepared input and records their output.
final class TestShell: Sendable {
    struct Result: Equatable {
        var code: Int32
        var output: String
        var errors = ""
    }

    private struct Papers {
        var output: [UInt8] = []
        var errors: [UInt8] = []
        var secrets: [String]
        /// The lines of the input, for commands that read line by line.
        var lines: [[UInt8]]
    }

    private let papers: Mutex<Papers>
    private let environment: [String: String]
    private let input: [UInt8]
    private let linesMax: Int
    private let outputBeforeEnd: String?
    private let isTerminal: Bool
    private let dialect: Dialect

    /// - Parameters:
    ///   - secrets: the responses to password prompts, in order. Without them, no terminal is available for prompts.
    ///   - outputBeforeEnd: standard input stays open until the command has written this. Only for commands that read line by line.
    ///   - linesMax: standard output is closed after this many lines, as by `head`.
    init(
        endpoint: String = "", input: [UInt8] = [], secrets: [String] = [], linesMax: Int = .max,
        isTerminal: Bool = false, keepingInputOpenUntil outputBeforeEnd: String? = nil, dialect: Dialect = .holdfast,
        environment: [String: String] = [:]
    ) {
        (self.isTerminal, self.dialect) = (isTerminal, dialect)
        let lines = input.split(separator: UInt8(ascii: "\n"), omittingEmptySubsequences: false).map(Array.init)
        papers = Mutex(Papers(secrets: secrets, lines: lines))
        let defaults = [
            "HOLDFAST_ENDPOINTS": endpoint, "HOLDFAST_TIMEOUT": Duration.testTimeout.asArgument,
            "PATH": "/usr/bin:/bin",
        ]
        self.environment = environment.merging(defaults) { own, _ in own }
        self.input = input
        self.linesMax = linesMax
        self.outputBeforeEnd = outputBeforeEnd
    }

    func run(_ arguments: String...) async -> Result { await run(arguments) }

    func run(_ arguments: [String]) async -> Result {
        let console = Console(
            write: { bytes, stream in self.write(bytes, to: stream) }, readInput: { self.input },
            isTerminal: { $0 == .output && self.isTerminal }, readSecret: { _ in self.nextSecret() },
            readLine: { self.nextLine() })
        let commands = ProgramCommands(program: dialect == .etcdctl ? "etcdctl" : "holdfast")
        let code = await ClientProgram(
            console: console, environment: environment, others: commands.entries, dialect: dialect
        ).run(commands.normalized(arguments))
        return papers.withLock { papers in
            defer { papers = Papers(secrets: papers.secrets, lines: papers.lines) }
            return Result(
                code: code, output: String(decoding: papers.output, as: UTF8.self),
                errors: String(decoding: papers.errors, as: UTF8.self))
        }
    }

    private func nextLine() -> [UInt8]? {
        if let line = papers.withLock({ $0.lines.isEmpty ? nil : $0.lines.removeFirst() }) { return line }
        if let text = outputBeforeEnd { _ = waitUntil { papers.withLock { $0.output.contains(text.utf8) } } }
        return nil
    }

    private func nextSecret() -> [UInt8]? {
        papers.withLock { $0.secrets.isEmpty ? nil : Array($0.secrets.removeFirst().utf8) }
    }

    private func write(_ bytes: [UInt8], to stream: Terminal.Stream) -> Bool {
        papers.withLock { papers in
            guard stream == .output else {
                papers.errors += bytes
                return true
            }
            guard papers.output.count(where: { $0 == UInt8(ascii: "\n") }) < linesMax else { return false }
            papers.output += bytes
            return true
        }
    }

    /// The standard output so far.
    var output: String { papers.withLock { String(decoding: $0.output, as: UTF8.self) } }
}

extension Duration {
    /// The duration as the value of a flag.
    var asArgument: String { "\(inMilliseconds)ms" }
}
