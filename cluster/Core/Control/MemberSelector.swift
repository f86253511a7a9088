internal import Arguments
internal import Bytes

/// The member that a command applies to: a name, or the leader at the time when the command is executed.
public enum MemberSelector: Hashable, Sendable, CustomStringConvertible {
    case leader
    case named(String)

    /// Parses `leader`, or `m1` to `m9`; nil for anything else.
    public init?(_ text: String) {
        if text == "leader" {
            self = .leader
        } else if (1...ClusterLayout.membersMax).contains(where: { text == "m\($0)" }) {
            self = .named(text)
        } else {
            return nil
        }
    }

    /// Parses the words of a command line that stand for one member.
    init(_ words: [String], _ given: GivenArguments) throws(UsageError) {
        guard words.count == 1, let member = MemberSelector(words[0]) else {
            let text = words.map(UsageError.quoted).joined(separator: " ")
            let found = text.isEmpty ? "missing MEMBER" : "invalid MEMBER \(text)"
            throw given.problem("\(found): use m1 to m\(ClusterLayout.membersMax), or leader")
        }
        self = member
    }

    public var description: String {
        switch self {
        case .leader: "leader"
        case .named(let name): name
        }
    }

    /// The selected member.
    func resolve(in layout: ClusterLayout, leadership: KnownLeader?) throws(CommandError) -> MemberSpec {
        switch self {
        case .named(let name):
            guard let member = layout.member(named: name) else {
                let names = layout.members.map(\.name).joined(separator: ", ")
                throw CommandError("`cluster` runs no member \(name.printable): use \(names)")
            }
            return member
        case .leader:
            guard let leadership else {
                throw CommandError(
                    "no leader is known: try again, or use the name of a member\n"
                        + "With authentication, `cluster up` and `cluster remove` need HOLDFAST_USER and HOLDFAST_PASSWORD"
                )
            }
            guard let name = leadership.name, let member = layout.member(named: name) else {
                throw CommandError("the leader was not started by `cluster`: use the name of a member")
            }
            return member
        }
    }
}
