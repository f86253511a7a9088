/// The result of an election so far.
enum VoteResult: Hashable, Sendable {
    case won
    case lost
    case pending
}
