internal import Bytes

/// The format of limits that a command may leave as they are: for each a byte that says whether its number follows.
extension [UInt8] {
    package mutating func append(limits: [UInt64?]) {
        for limit in limits {
            append(limit == nil ? 0 : 1)
            if let limit { appendVarint(limit) }
        }
    }
}

extension CommandReader {
    package mutating func limit() throws(Malformed) -> UInt64? { try flags(1) == 1 ? try varint() : nil }
}
