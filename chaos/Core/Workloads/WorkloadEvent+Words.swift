/// The format of an event as a line in a history.
extension WorkloadEvent {
    static let word = "deed"

    var line: String { "\(Self.word) \(client) \(start) \(end) \(words)" }

    private var words: String {
        func text(_ words: String...) -> String { words.map(HistoryWord.encode).joined(separator: " ") }
        return switch kind {
        case .wrote(let key, let value, let revision): "wrote \(revision) \(text(key, value))"
        case .rejected(let key, let value, let reason): "refused \(text(key, value, reason))"
        case .writeUnknown(let key, let value, let reason): "lost \(text(key, value, reason))"
        case .transacted(let transaction): "transacted \(transaction.words)"
        case .listed(let set, let elements, let revision):
            (["listed", "\(revision)", HistoryWord.encode(set)] + elements.map(HistoryWord.encode)).joined(
                separator: " ")
        case .responded(let method, let revision): "responded \(text(method))\(revision.map { " \($0)" } ?? "")"
        case .failed(let method, let reason, let mayBeApplied):
            "\(mayBeApplied ? "unknown" : "error") \(text(method, reason))"
        case .noted(let note): "noted \(text(note))"
        case .violated(let invariant, let finding): "violated \(text(invariant, finding))"
        }
    }

    /// Parses the words after the first one.
    init(_ reader: inout WordReader) throws(WordReader.Malformed) {
        client = try reader.number("client")
        start = try reader.number("start")
        end = try reader.number("end")
        let word = try reader.word("deed")
        switch word {
        case "wrote":
            let revision: Int64 = try reader.number("revision")
            kind = .wrote(key: try reader.text("key"), value: try reader.text("value"), revision: revision)
        case "refused", "lost":
            let (key, value) = (try reader.text("key"), try reader.text("value"))
            let reason = try reader.text("reason")
            kind =
                word == "refused"
                ? .rejected(key: key, value: value, reason: reason)
                : .writeUnknown(key: key, value: value, reason: reason)
        case "transacted": kind = .transacted(try ListTransaction(&reader))
        case "listed":
            let revision: Int64 = try reader.number("revision")
            let set = try reader.text("set")
            var elements: [String] = []
            while !reader.isAtEnd { elements.append(try reader.text("element")) }
            kind = .listed(set: set, elements, revision: revision)
        case "responded":
            let method = try reader.text("method")
            kind = .responded(method, revision: reader.isAtEnd ? nil : try reader.number("revision"))
        case "error", "unknown":
            kind = .failed(
                try reader.text("method"), reason: try reader.text("reason"), mayBeApplied: word == "unknown")
        case "noted": kind = .noted(try reader.text("note"))
        case "violated": kind = .violated(invariant: try reader.text("invariant"), finding: try reader.text("finding"))
        default: throw WordReader.Malformed(reason: "unknown event: \(word)")
        }
    }
}
