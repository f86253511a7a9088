internal import Bytes

/// A member's promise to keep its vote for some time after it received a message from a leader.
/// When all voters have made it, a leader from which they received messages recently can respond to reads without asking them.
public struct VotePledge: Hashable, Sendable {
    public var member: UInt64
    /// How long, in nanoseconds of the member's own clock. 0 withdraws the promise.
    public var nanoseconds: UInt64

    public init(member: UInt64, nanoseconds: UInt64) {
        self.member = member
        self.nanoseconds = nanoseconds
    }

    /// The pledge in an encoded command; nil for other commands, of which only the first byte is read.
    public init?(madeBy command: ArraySlice<UInt8>) {
        guard command.first == CommandFormat.Kind.pledgeVote.rawValue,
            case .success(.pledgeVote(let pledge)) = Command.decode(command)
        else { return nil }
        self = pledge
    }
}
