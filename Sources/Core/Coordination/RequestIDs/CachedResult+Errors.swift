internal import Bytes

/// The format of errors: code · reason · current · part · count of the others · each of them in the same way.
extension [UInt8] {
    mutating func append(_ rejection: RegistryError) {
        append(rejection.code.rawValue)
        appendLengthPrefixed([UInt8](rejection.reason.utf8))
        append(signed: rejection.current)
        appendVarint(UInt64(rejection.part))
        appendVarint(UInt64(rejection.others.count))
        for other in rejection.others { append(other) }
    }
}

extension CommandReader {
    /// The other errors of an error contain no further ones.
    mutating func rejection(isOther: Bool = false) throws(Malformed) -> RegistryError {
        guard let code = RegistryError.Code(rawValue: try byte()) else { throw Malformed() }
        let reason = String(decoding: try bytes(), as: UTF8.self)
        var rejection = RegistryError(code, reason, current: try signed())
        rejection.part = Int(try uint32())
        let count = try varint()
        guard !isOther || count == 0 else { throw Malformed() }
        for _ in 0..<count { rejection.others.append(try self.rejection(isOther: true)) }
        return rejection
    }
}
