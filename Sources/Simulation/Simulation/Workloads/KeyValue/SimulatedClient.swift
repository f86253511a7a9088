/// A client. It sends requests at its own rate to one member until that fails, and remembers what it has seen.
struct SimulatedClient {
    let index: Int
    var member: Int
    var session: UInt64
    /// Number of requests without a response.
    var pending = 0
    /// The revision of the last change to each key that it has seen, for compare-and-set requests.
    var seen: [Int64]
    /// The highest revision in any response that it received.
    var revision: Int64 = 1
    /// It sends its next request to another member.
    var wantsAnotherMember = false
    /// The sequence numbers of its retried writes.
    var sequences = Sequences()
}
