/// An event that a client of the workload `lock` reported when it happened.
public struct LockEvent: Hashable, Sendable {
    /// The counters that holders increment.
    public enum Counter: String, Hashable, Sendable, CaseIterable {
        /// A key in the cluster that also manages the lock.
        case store
        /// A file outside of the cluster.
        case file
    }

    public enum Kind: Hashable, Sendable {
        /// The client acquired the lock with this fencing token.
        case entered(token: Int64)
        /// The client was notified that its session may have expired.
        case cancelled
        /// The client does nothing more under the lock.
        case left
        case counted(Counter, Int)
        /// This number was certainly not written.
        case rejected(Counter, Int, reason: String)
        /// This number may have been written, or may be later.
        case unknown(Counter, Int, reason: String)
        /// The client process is about to be paused (SIGSTOP) for this time.
        case stopped(milliseconds: Int)
        case resumed
        /// The client process was killed, or is about to be.
        case died
        /// The client did not acquire the lock, or lost it.
        case failed(reason: String)
    }

    /// The client's number, from 1.
    public var client: Int
    /// Nanoseconds since the start of the run. All processes of a machine share this clock.
    public var time: UInt64
    public var kind: Kind

    public init(client: Int, time: UInt64, _ kind: Kind) {
        self.client = client
        self.time = time
        self.kind = kind
    }
}

extension LockEvent: CustomStringConvertible {
    public var description: String { "\(Seconds.text(time, digits: 6)): client \(client) \(text)" }

    private var text: String {
        switch kind {
        case .entered(let token): "got the lock with token \(token)"
        case .cancelled: "was told that its session may have expired"
        case .left: "finished its work under the lock"
        case .counted(let counter, let number): "set the counter in the \(counter.rawValue) to \(number)"
        case .rejected(let counter, let number, let reason):
            "did not set the counter in the \(counter.rawValue) to \(number): \(reason)"
        case .unknown(let counter, let number, let reason):
            "may have set the counter in the \(counter.rawValue) to \(number): \(reason)"
        case .stopped(let milliseconds): "was paused for \(milliseconds) ms"
        case .resumed: "was resumed"
        case .died: "was killed"
        case .failed(let reason): "did not get the lock, or lost it: \(reason)"
        }
    }
}

/// The format of an event as one line. Clients write such lines to their log, and a history contains them.
extension LockEvent {
    /// The first word of each line.
    static let word = "hold"

    /// The line without a line feed.
    public var line: String { "\(Self.word) \(client) \(time) \(words)" }

    private var words: String {
        switch kind {
        case .entered(let token): "entered \(token)"
        case .cancelled: "cancelled"
        case .left: "left"
        case .counted(let counter, let number): "counted \(counter.rawValue) \(number)"
        case .rejected(let counter, let number, let reason):
            "refused \(counter.rawValue) \(number) \(HistoryWord.encode(reason))"
        case .unknown(let counter, let number, let reason):
            "unknown \(counter.rawValue) \(number) \(HistoryWord.encode(reason))"
        case .stopped(let milliseconds): "stopped \(milliseconds)"
        case .resumed: "resumed"
        case .died: "died"
        case .failed(let reason): "failed \(HistoryWord.encode(reason))"
        }
    }

    /// Returns nil if the line contains something else or is incomplete.
    public init?(line: some StringProtocol) {
        var reader = WordReader(Substring(line))
        guard let word = try? reader.word("kind of line"), word == Self.word,
            let event = try? LockEvent(&reader), reader.isAtEnd
        else { return nil }
        self = event
    }

    /// Parses the words after the first one.
    init(_ reader: inout WordReader) throws(WordReader.Malformed) {
        client = try reader.number("client")
        time = try reader.number("time")
        let word = try reader.word("event")
        switch word {
        case "entered": kind = .entered(token: try reader.number("token"))
        case "cancelled": kind = .cancelled
        case "left": kind = .left
        case "counted": kind = .counted(try reader.choice("counter"), try reader.number("number"))
        case "refused":
            kind = .rejected(
                try reader.choice("counter"), try reader.number("number"), reason: try reader.text("reason"))
        case "unknown":
            kind = .unknown(
                try reader.choice("counter"), try reader.number("number"), reason: try reader.text("reason"))
        case "stopped": kind = .stopped(milliseconds: try reader.number("time"))
        case "resumed": kind = .resumed
        case "died": kind = .died
        case "failed": kind = .failed(reason: try reader.text("reason"))
        default: throw WordReader.Malformed(reason: "unknown event: \(word)")
        }
    }
}
