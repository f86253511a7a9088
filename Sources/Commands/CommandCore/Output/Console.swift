public import LinuxSystem
package import Synchronization

/// The standard streams of a program, or their replacements in a test.
public struct Console: Sendable {
    /// Writes all bytes. Returns false if the reader has closed the stream.
    package var write: @Sendable ([UInt8], Terminal.Stream) -> Bool
    /// Reads the remaining input. It may stop when it has more than this number of bytes.
    private var readBeyond: @Sendable (Int) throws -> [UInt8]
    /// Waits for input, and reads what has arrived; nothing at the end. Nil if all input is there from the start.
    package var readArrived: (@Sendable () throws -> [UInt8])?
    /// Reads a line without its terminator; nil at the end of the input.
    package let readLine: @Sendable () throws -> [UInt8]?
    /// Whether ``readLine`` would return without a long wait, and without a person typing.
    package var hasMoreInput: @Sendable () -> Bool = { true }
    /// Whether a stream is connected to a terminal.
    package let isTerminal: @Sendable (Terminal.Stream) -> Bool
    /// Prompts for a line without showing the input; empty if the user enters nothing. Nil if standard input is not a terminal.
    package let readSecret: @Sendable (String) throws -> [UInt8]?
    /// Whether standard input is a terminal.
    package var isInputTyped = false
    /// Whether another process reads standard output.
    package var isOutputPiped = false
    /// Whether the process can use a terminal even if its streams are redirected.
    var isInForeground: @Sendable () -> Bool = { false }
    /// Reads a line of standard input that is not a terminal, and leaves the rest to the command or its child.
    var readPipedSecret: @Sendable () throws -> [UInt8]? = { nil }

    public init(
        write: @escaping @Sendable ([UInt8], Terminal.Stream) -> Bool,
        readInput: @escaping @Sendable () throws -> [UInt8],
        isTerminal: @escaping @Sendable (Terminal.Stream) -> Bool,
        readSecret: @escaping @Sendable (String) throws -> [UInt8]?,
        readLine: @escaping @Sendable () throws -> [UInt8]? = { nil }
    ) {
        self.readLine = readLine
        self.write = write
        self.readBeyond = { _ in try readInput() }
        self.isTerminal = isTerminal
        self.readSecret = readSecret
    }

    /// The streams of this process.
    public static var standard: Console {
        var console = streams
        console.readBeyond = { try Terminal.readInput(beyond: $0) }
        console.hasMoreInput = { StandardInput.hasMore }
        console.readArrived = { try Terminal.readArrivedInput() }
        console.isInputTyped = Terminal.isInputTyped
        console.isOutputPiped = Terminal.isPiped(.output)
        console.isInForeground = { ThisProcess.isInForeground }
        console.readPipedSecret = { try Terminal.readFirstLine(while: { !Task.isCancelled }) }
        return console
    }

    /// No request to a member can be larger.
    package static let requestBytesMax = 32 << 20

    /// Reads all of standard input, for one request.
    package func readInput() throws -> [UInt8] { try read(nil, bytesMax: Self.requestBytesMax) }

    /// Reads all of a file, or without a path of standard input. More than `bytesMax` is an error.
    package func read(_ path: String?, bytesMax: Int) throws -> [UInt8] {
        let bytes = if let path { try File.contents(of: path, bytesMax: bytesMax) } else { try readBeyond(bytesMax) }
        guard let bytes, bytes.count <= bytesMax else {
            throw Self.excess(of: path, over: bytesMax)
        }
        return bytes
    }

    package static func excess(of path: String?, over bytesMax: Int) -> CommandError {
        CommandError(
            "\(path ?? "standard input") has more than the limit of \(bytesMax >> 20) MiB\nNothing was changed.")
    }

    /// The password for a login. As with etcdctl, it is the first line of a pipe.
    func readPassword(_ query: String) throws -> [UInt8]? {
        try readSecret(query) ?? readPipedSecret().map { Array(FileText.unmarked($0[...])) }
    }

    /// Why standard output took no more, unless its reader has only closed it.
    package static let outputError = Mutex<Errno?>(nil)

    private static let streams = Console(
        write: { bytes, stream in
            guard !bytes.withUnsafeBytes({ Terminal.write($0, to: stream) }) else { return true }
            let error = Errno.current
            if stream == .output, error != .brokenPipe { outputError.withLock { $0 = error } }
            return false
        },
        readInput: { [] },
        isTerminal: { Terminal.isTerminal($0) },
        readSecret: { query in
            guard Terminal.isInputTyped else { return nil }
            return try Terminal.readSecret(query, while: { !Task.isCancelled }) ?? []
        }, readLine: { try StandardInput.readLine() })
}

/// Reads standard input line by line.
private enum StandardInput {
    /// What has been read behind the last line.
    private static let rest = Mutex<ArraySlice<UInt8>>([])

    static var hasMore: Bool {
        !Terminal.isInputTyped && (rest.withLock { !$0.isEmpty } || Terminal.hasInput(withinMilliseconds: 250))
    }

    /// Returns a line without its terminator; nil at the end of the input.
    static func readLine() throws -> [UInt8]? {
        try rest.withLock { rest in
            var line: [UInt8] = []
            while line.count <= Console.requestBytesMax {
                if rest.isEmpty { rest = try Terminal.readArrivedInput()[...] }
                guard !rest.isEmpty else { return line.isEmpty ? nil : line }
                let part = rest.prefix { $0 != UInt8(ascii: "\n") }
                line += part
                rest = rest.dropFirst(part.count)
                if rest.popFirst() != nil { return line.last == UInt8(ascii: "\r") ? line.dropLast() : line }
            }
            throw CommandError(
                "a line of standard input has more than the limit of \(Console.requestBytesMax >> 20) MiB")
        }
    }
}

/// The reader of standard output has closed it. The command ends then, and this does not count as a failure.
package struct OutputClosed: Error {
    package init() {}
}
