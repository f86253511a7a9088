internal import Arguments

/// A request to the supervisor from another process.
public enum ControlRequest: Hashable, Sendable {
    case change(MemberChange, MemberSelector)
    case network(NetworkChange)
    /// Start a member that the cluster has added.
    case join(MemberSpec, initialCluster: String)
    /// Stop a member that the cluster has removed, and delete its data.
    case drop(MemberSelector)
    /// Stop all members and the supervisor.
    case stop

    /// The request as one line of text.
    public func encoded() -> [UInt8] {
        let words =
            switch self {
            case .change(let change, let member): [change.rawValue, "\(member)"]
            case .network(let change): change.words
            case .join(let member, let initialCluster):
                ["join", "\(member.number)", "\(member.clientPort)", "\(member.peerPort)", initialCluster]
            case .drop(let member): ["drop", "\(member)"]
            case .stop: ["stop"]
            }
        return Array("\(words.joined(separator: " "))\n".utf8)
    }

    /// Nil unless `bytes` has the format of ``encoded()``.
    public init?(decoding bytes: [UInt8]) {
        let words = String(decoding: bytes.dropLast(), as: UTF8.self).split(separator: " ").map(String.init)
        guard let command = words.first, let request = Self.request(command, Array(words.dropFirst())),
            request.encoded() == bytes
        else { return nil }
        self = request
    }

    private static func request(_ command: String, _ words: [String]) -> ControlRequest? {
        var given = GivenArguments()
        given.words = words
        if NetworkChange.commands.contains(command) { return try? .network(NetworkChange(command, given)) }
        switch command {
        case "stop": return .stop
        case "drop": return try? .drop(MemberSelector(words, given))
        case "join":
            guard words.count == 4, let number = Int(words[0]), let client = UInt16(words[1]),
                let peer = UInt16(words[2])
            else { return nil }
            return .join(MemberSpec(number: number, clientPort: client, peerPort: peer), initialCluster: words[3])
        default: return MemberChange(rawValue: command).flatMap { try? .change($0, MemberSelector(words, given)) }
        }
    }
}
