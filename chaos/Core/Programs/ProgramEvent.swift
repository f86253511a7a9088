/// Something that a copy of the user's program has printed, or that has happened to it.
public struct ProgramEvent: Hashable, Sendable {
    public enum Kind: Hashable, Sendable {
        case entered(resource: String, token: UInt64?)
        case exited(resource: String)
        /// A process has ended that may have printed the last `enter`.
        case processEnded
        /// The copy has ended; 128 and more for a signal. Nil if `chaos` has ended it.
        case ended(code: Int?)
        case faultBegan(Nemesis)
        case faultEnded(Nemesis)
    }

    /// Longer lines of a copy are ignored.
    public static let lineBytesMax = 1_024

    /// The copy's number, from 1.
    public var copy: Int
    /// The event has happened between these two times, in nanoseconds since the start of the run.
    public var earliest: UInt64
    public var latest: UInt64
    public var kind: Kind

    public init(copy: Int, from earliest: UInt64, to latest: UInt64, _ kind: Kind) {
        (self.copy, self.earliest, self.latest, self.kind) = (copy, earliest, latest, kind)
    }
}

extension ProgramEvent.Kind {
    /// Parses `enter RESOURCE [TOKEN]` or `exit RESOURCE [TOKEN]`. Nil for any other line.
    public init?(printed line: some Collection<UInt8>) {
        guard line.count <= ProgramEvent.lineBytesMax else { return nil }
        let words = line.split { " \t\r".utf8.contains($0) }.map { String(decoding: $0, as: UTF8.self) }
        guard (2...3).contains(words.count), words.count == 2 || UInt64(words[2]) != nil,
            !words[1].unicodeScalars.contains(where: { $0.properties.generalCategory == .control })
        else { return nil }
        switch words[0] {
        case "enter": self = .entered(resource: words[1], token: words.count == 3 ? UInt64(words[2]) : nil)
        case "exit": self = .exited(resource: words[1])
        default: return nil
        }
    }
}

extension ProgramEvent: CustomStringConvertible {
    public var description: String { "\(Seconds.text(latest, digits: 3)): copy \(copy) \(text)" }

    public var text: String {
        switch kind {
        case .entered(let resource, let token): "entered \(resource)\(token.map { " with token \($0)" } ?? "")"
        case .exited(let resource): "left \(resource)"
        case .processEnded: "lost a process, and may have been inside for longer"
        case .ended(let code): code.map { "exited with code \($0)" } ?? "was ended"
        case .faultBegan(let nemesis):
            nemesis == .kill ? "was killed" : nemesis == .pause ? "was paused" : "was cut off"
        case .faultEnded(let nemesis):
            nemesis == .kill ? "was restarted" : nemesis == .pause ? "was resumed" : "was connected again"
        }
    }
}

/// The format of an event in a history.
extension ProgramEvent {
    static let word = "copy"

    var line: String {
        let words =
            switch kind {
            case .entered(let resource, let token):
                "enter \(HistoryWord.encode(resource))\(token.map { " \($0)" } ?? "")"
            case .exited(let resource): "exit \(HistoryWord.encode(resource))"
            case .processEnded: "process-ended"
            case .ended(let code): "ended\(code.map { " \($0)" } ?? "")"
            case .faultBegan(let nemesis): "fault \(nemesis.rawValue)"
            case .faultEnded(let nemesis): "healed \(nemesis.rawValue)"
            }
        return "\(Self.word) \(copy) \(earliest) \(latest) \(words)"
    }

    /// Parses the words after the first one.
    init(_ reader: inout WordReader) throws(WordReader.Malformed) {
        (copy, earliest, latest) = (try reader.number("copy"), try reader.number("time"), try reader.number("time"))
        guard earliest <= latest, latest < 1 << 62 else { throw WordReader.Malformed(reason: "invalid times") }
        let word = try reader.word("event")
        switch word {
        case "enter":
            let resource = try reader.text("resource")
            kind = .entered(resource: resource, token: reader.isAtEnd ? nil : try reader.number("token") as UInt64)
        case "exit": kind = .exited(resource: try reader.text("resource"))
        case "process-ended": kind = .processEnded
        case "ended": kind = .ended(code: reader.isAtEnd ? nil : try reader.number("exit code") as Int)
        case "fault": kind = .faultBegan(try reader.choice("nemesis"))
        case "healed": kind = .faultEnded(try reader.choice("nemesis"))
        default: throw WordReader.Malformed(reason: "unknown event: \(word)")
        }
    }
}

/// How the program of `--check` has ended.
public struct ProgramCheck: Hashable, Sendable {
    public var exitCode: Int
    /// The last lines that it has printed.
    public var lines: [String]

    public init(exitCode: Int, lines: [String]) { (self.exitCode, self.lines) = (exitCode, lines) }
}
