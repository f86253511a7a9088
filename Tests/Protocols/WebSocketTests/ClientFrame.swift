/// A frame as a client sends it.
enum ClientFrame {
    static let mask: [UInt8] = [0x37, 0xFA, 0x21, 0x3D]

    static func bytes(
        _ opcode: UInt8, _ payload: [UInt8] = [], isLast: Bool = true, reserved: UInt8 = 0, isMasked: Bool = true,
        lengthBytes: Int? = nil, claimed: UInt64? = nil
    ) -> [UInt8] {
        let length = claimed ?? UInt64(payload.count)
        let wide = lengthBytes ?? (length < 126 ? 0 : length <= 0xFFFF ? 2 : 8)
        var bytes: [UInt8] = [(isLast ? 0x80 : 0) | reserved | opcode]
        bytes.append((isMasked ? 0x80 : 0) | (wide == 0 ? UInt8(length) : wide == 2 ? 126 : 127))
        for place in (0..<wide).reversed() { bytes.append(UInt8(truncatingIfNeeded: length >> (8 * UInt64(place)))) }
        guard isMasked else { return bytes + payload }
        return bytes + mask + payload.enumerated().map { $1 ^ mask[$0 % 4] }
    }

    static func text(_ text: String, isLast: Bool = true) -> [UInt8] { bytes(1, Array(text.utf8), isLast: isLast) }

    static func close(_ code: UInt16, _ reason: [UInt8] = []) -> [UInt8] {
        bytes(8, [UInt8(code >> 8), UInt8(code & 0xFF)] + reason)
    }
}
