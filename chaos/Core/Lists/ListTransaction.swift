/// A transaction of the workload `append`: it reads some lists, and appends a number to some of them.
public struct ListTransaction: Hashable, Sendable {
    public enum Ending: Hashable, Sendable {
        case committed(revision: Int64)
        /// A list had changed since it was read, so nothing was appended.
        case conflicted
        /// The transaction had no effect and never will.
        case failed(String)
        /// The transaction may have taken effect, or may do so later.
        case unknown(String)
    }

    /// A list and its numbers, the oldest first.
    public struct Reading: Hashable, Sendable {
        public var list: String
        public var numbers: [Int]

        public init(list: String, numbers: [Int]) { (self.list, self.numbers) = (list, numbers) }
    }

    /// A list and the number to append to it. Each number is used only once.
    public struct Appending: Hashable, Sendable {
        public var list: String
        public var number: Int

        public init(list: String, number: Int) { (self.list, self.number) = (list, number) }
    }

    /// The lists before the transaction.
    public var readings: [Reading]
    /// At most one per list, so that no read can return a list with half of a transaction.
    public var appendings: [Appending]
    public var ending: Ending

    public init(_ readings: [Reading], _ appendings: [Appending], _ ending: Ending) {
        (self.readings, self.appendings, self.ending) = (readings, appendings, ending)
    }

    /// The revision in the response; nil without a response or if nothing was written.
    var revision: Int64? {
        if case .committed(let revision) = ending { revision } else { nil }
    }
}

extension ListTransaction: CustomStringConvertible {
    public var description: String {
        // Only the end of a list and its length are shown, because they identify its state.
        let read = readings.map { reading in
            let numbers = reading.numbers.suffix(Self.numbersShown).map { " \($0)" }.joined()
            return "\(reading.list) (\(reading.numbers.count) long:\(numbers))"
        }
        let appended = appendings.map { "\($0.number) to \($0.list)" }
        let done = [
            read.isEmpty ? nil : "read \(read.joined(separator: ", "))",
            appended.isEmpty ? nil : "appended \(appended.joined(separator: ", "))",
        ]
        return "\(done.compactMap { $0 }.joined(separator: " and ")), \(endingText)"
    }

    private static let numbersShown = 3

    private var endingText: String {
        switch ending {
        case .committed(let revision): "at revision \(revision)"
        case .conflicted: "not applied: a list had changed"
        case .failed(let reason): "not applied: \(reason)"
        case .unknown(let reason): "unknown: \(reason)"
        }
    }
}

/// The format of a transaction in a history: its outcome, the number of lists that were read, each with its numbers, and the appended numbers.
extension ListTransaction {
    var words: String {
        let ending =
            switch ending {
            case .committed(let revision): "committed \(revision)"
            case .conflicted: "conflicted"
            case .failed(let reason): "failed \(HistoryWord.encode(reason))"
            case .unknown(let reason): "unknown \(HistoryWord.encode(reason))"
            }
        let read = readings.map { reading in
            " \(HistoryWord.encode(reading.list)) \(reading.numbers.count)" + reading.numbers.map { " \($0)" }.joined()
        }
        let appended = appendings.map { " \(HistoryWord.encode($0.list)) \($0.number)" }
        return "\(ending) \(readings.count)\(read.joined())\(appended.joined())"
    }

    init(_ reader: inout WordReader) throws(WordReader.Malformed) {
        let ending = try Self.ending(&reader)
        var readings: [Reading] = []
        var appendings: [Appending] = []
        let count: Int = try reader.number("count of lists")
        while readings.count < count {
            var reading = Reading(list: try reader.text("list"), numbers: [])
            let length: Int = try reader.number("length")
            while reading.numbers.count < length { reading.numbers.append(try reader.number("number")) }
            readings.append(reading)
        }
        while !reader.isAtEnd {
            appendings.append(Appending(list: try reader.text("list"), number: try reader.number("number")))
        }
        self.init(readings, appendings, ending)
    }

    private static func ending(_ reader: inout WordReader) throws(WordReader.Malformed) -> Ending {
        let word = try reader.word("ending")
        switch word {
        case "committed": return .committed(revision: try reader.number("revision"))
        case "conflicted": return .conflicted
        case "failed": return .failed(try reader.text("reason"))
        case "unknown": return .unknown(try reader.text("reason"))
        default: throw WordReader.Malformed(reason: "unknown ending: \(word)")
        }
    }
}
