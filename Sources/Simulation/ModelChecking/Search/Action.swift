/// One action of the search, encoded as a number.
struct Action: Hashable {
    enum Kind: UInt32, CaseIterable {
        /// The argument is the packet's number.
        case deliver
        case persist
        case propose
        case heartbeat
        case timeOut
        /// The argument is a bit set of members: those whose votes arrive.
        case elect
        /// The argument is the index of the change in the scope.
        case change
        case crash
    }

    let code: UInt32

    static let argumentMax: UInt32 = 1 << 24 - 1

    init(code: UInt32) { self.code = code }

    init(_ kind: Kind, _ member: Int, _ argument: UInt32 = 0) {
        code = argument << 8 | UInt32(member) << 4 | kind.rawValue
    }

    var kind: Kind { Kind(rawValue: code & 0xF) ?? .timeOut }
    /// The member that the action applies to, counted from 0.
    var member: Int { Int((code >> 4) & 0xF) }
    var argument: UInt32 { code >> 8 }
}
