internal import Arguments

/// An action on the links between members, requested from another terminal.
public enum NetworkChange: Hashable, Sendable {
    /// Cuts all links of a member, in addition to those that are cut.
    case isolate(MemberSelector)
    /// Replaces the cuts by those between these groups.
    case partition([[MemberSelector]])
    case slow(MemberSelector, milliseconds: Int)
    case heal

    static let commands = ["isolate", "partition", "slow", "heal"]

    /// The command and its arguments.
    var words: [String] {
        switch self {
        case .isolate(let member): ["isolate", "\(member)"]
        case .partition(let groups): ["partition"] + groups.map { $0.map(\.description).joined(separator: ",") }
        case .slow(let member, let milliseconds): ["slow", "\(member)", "\(milliseconds)"]
        case .heal: ["heal"]
        }
    }

    /// - Parameter command: one of ``commands``.
    init(_ command: String, _ given: GivenArguments) throws(UsageError) {
        switch command {
        case "isolate": self = .isolate(try MemberSelector(given.words, given))
        case "partition": self = .partition(try Self.groups(given))
        case "slow":
            let member = try MemberSelector(Array(given.words.prefix(1)), given)
            let time = FlagValueType<Int>.time(.milliseconds, in: 0...NetworkFaults.delayMillisecondsMax)
            guard given.words.count == 2, let milliseconds = time.read(given.words[1]) else {
                throw given.problem(
                    "\(given.words.count == 1 ? "missing" : "invalid") TIME: use \(time.allowed), such as 200ms")
            }
            self = .slow(member, milliseconds: milliseconds)
        default:
            guard given.words.isEmpty else { throw given.problem("it ends all network faults, and takes no MEMBER") }
            self = .heal
        }
    }

    private static func groups(_ given: GivenArguments) throws(UsageError) -> [[MemberSelector]] {
        guard !given.words.isEmpty else { throw given.problem("missing GROUP: use for example m1 m2,m3") }
        return try given.words.map { (word) throws(UsageError) in
            let names = word.split(separator: ",", omittingEmptySubsequences: false)
            guard !names.contains("") else {
                throw given.problem("invalid GROUP \(UsageError.quoted(word)): put no space around a comma")
            }
            return try names.map { (name) throws(UsageError) in try MemberSelector([String(name)], given) }
        }
    }
}
