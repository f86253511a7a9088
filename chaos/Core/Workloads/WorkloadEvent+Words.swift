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
        case .reported(let key, let value, let revision): "told \(revision) \(text(key, value))"
        case .summed(let sum, let revision): "summed \(revision) \(sum)"
        case .transacted(let transaction): "transacted \(transaction.words)"
        case .listed(let set, let elements, let revision):
            (["listed", "\(revision)", HistoryWord.encode(set)] + elements.map(HistoryWord.encode)).joined(
                separator: " ")
        case .held(let thing, let token): "held \(token) \(HistoryWord.encode(thing))"
        case .found(let thing, let token): "found \(token) \(HistoryWord.encode(thing))"
        case .renewed(let lease, let milliseconds): "renewed \(milliseconds) \(HistoryWord.encode(lease))"
        case .deleted(let key, let since, let revision):
            "deleted \(text(key)) \(since)\(revision.map { " \($0)" } ?? "")"
        case .copied(let objects, let revision, let isRead):
            (["copied", "\(revision)", isRead ? "read" : "kept"] + objects.map(History.words)).joined(separator: " ")
        case .published(let value, let offset): "published \(HistoryWord.encode(value))\(offset.map { " \($0)" } ?? "")"
        case .checked(let what, let succeeded): "\(succeeded ? "checked" : "failed") \(text(what))"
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
        case "wrote", "told":
            let revision: Int64 = try reader.number("revision")
            let (key, value) = (try reader.text("key"), try reader.text("value"))
            kind =
                word == "wrote"
                ? .wrote(key: key, value: value, revision: revision)
                : .reported(key: key, value: value, revision: revision)
        case "refused", "lost":
            let (key, value) = (try reader.text("key"), try reader.text("value"))
            let reason = try reader.text("reason")
            kind =
                word == "refused"
                ? .rejected(key: key, value: value, reason: reason)
                : .writeUnknown(key: key, value: value, reason: reason)
        case "summed":
            let revision: Int64 = try reader.number("revision")
            kind = .summed(try reader.number("sum"), revision: revision)
        case "transacted": kind = .transacted(try ListTransaction(&reader))
        case "listed":
            let revision: Int64 = try reader.number("revision")
            let set = try reader.text("set")
            var elements: [String] = []
            while !reader.isAtEnd { elements.append(try reader.text("element")) }
            kind = .listed(set: set, elements, revision: revision)
        case "held", "found":
            let token: Int64 = try reader.number("token")
            let thing = try reader.text("thing")
            kind = word == "held" ? .held(thing, token: token) : .found(thing, token: token)
        case "renewed":
            let milliseconds: Int = try reader.number("time")
            kind = .renewed(lease: try reader.text("lease"), milliseconds: milliseconds)
        case "deleted":
            let key = try reader.text("key")
            let since: Int64 = try reader.number("revision")
            kind = .deleted(key: key, since: since, revision: reader.isAtEnd ? nil : try reader.number("revision"))
        case "copied":
            let revision: Int64 = try reader.number("revision")
            let origin = try reader.word("origin")
            var objects: [StoredVersion] = []
            while !reader.isAtEnd { objects.append(try History.version(&reader)) }
            kind = .copied(objects, revision: revision, isRead: origin == "read")
        case "published":
            let value = try reader.text("message")
            kind = .published(value, offset: reader.isAtEnd ? nil : try reader.number("offset"))
        case "checked", "failed": kind = .checked(try reader.text("operation"), succeeded: word == "checked")
        case "violated": kind = .violated(invariant: try reader.text("invariant"), finding: try reader.text("finding"))
        default: throw WordReader.Malformed(reason: "unknown event: \(word)")
        }
    }
}
