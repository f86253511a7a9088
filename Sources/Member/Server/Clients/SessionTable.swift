/// The connections of a member's clients, by their numbers.
struct SessionTable {
    /// Lower numbers are the member's own.
    private static let firstNumber: UInt32 = 1

    var grpc: [UInt32: GRPCSession] = [:]
    var web: [UInt32: HTTPSession] = [:]
    /// The sessions that have output in this turn.
    var dirty: [GRPCSession] = []
    private var lastNumber = firstNumber

    /// A number that no session has.
    mutating func newNumber() -> UInt32 {
        repeat {
            lastNumber = lastNumber == .max ? Self.firstNumber : lastNumber + 1
        } while grpc[lastNumber] != nil || web[lastNumber] != nil
        return lastNumber
    }
}
