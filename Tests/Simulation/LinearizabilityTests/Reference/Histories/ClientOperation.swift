/// An operation of a client: its input, its time and its outcome.
struct ClientOperation<Input: Sendable, Output: Sendable>: Sendable {
    enum Ending: Sendable {
        /// The response, and the time at which the client received it.
        case completed(Output, at: UInt64)
        /// The outcome is unknown: the operation may take effect at any time after its call, or never.
        case open
    }

    /// Identifies the operation in reports. It does not affect the result.
    var id: UInt64
    var client: UInt64
    /// When the client sent the request. All clients use the same clock; any unit works.
    var call: UInt64
    var input: Input
    var ending: Ending

    init(id: UInt64, client: UInt64, call: UInt64, input: Input, ending: Ending) {
        self.id = id
        self.client = client
        self.call = call
        self.input = input
        self.ending = ending
    }

    /// The response; `nil` if the outcome is unknown.
    var output: Output? {
        switch ending {
        case .completed(let output, _): output
        case .open: nil
        }
    }

    /// When the client received the response. If the history contains a time before the call, this is the time of the call.
    var completedAt: UInt64? {
        switch ending {
        case .completed(_, let moment): max(call, moment)
        case .open: nil
        }
    }
}
