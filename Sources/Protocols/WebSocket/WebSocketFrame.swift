/// The header of a frame (RFC 6455 §5.2).
///
///     FIN 1 bit │ RSV 3 │ opcode 4 │ MASK 1 │ length 7, 7 + 16 or 7 + 64 │ masking key 32, if MASK
struct WebSocketFrame: Hashable {
    enum Opcode: UInt8 {
        case continuation = 0
        case text = 1
        case binary = 2
        case close = 8
        case ping = 9
        case pong = 10

        var isControl: Bool { rawValue >= 8 }
    }

    var opcode: Opcode
    var isLast: Bool
    var length: Int
    var mask: [UInt8]

    static let controlBytesMax = 125

    enum Parsed: Hashable {
        case needMoreBytes
        case frame(WebSocketFrame, headerBytes: Int)
        case malformed(String)
    }

    /// Parses the header of a client's frame, which is always masked.
    static func parse(_ bytes: ArraySlice<UInt8>) -> Parsed {
        guard bytes.count >= 2 else { return .needMoreBytes }
        let (first, second) = (bytes[bytes.startIndex], bytes[bytes.startIndex + 1])
        guard first & 0x70 == 0 else { return .malformed("no extension is in use, so reserved bits must be 0") }
        guard let opcode = Opcode(rawValue: first & 0x0F) else { return .malformed("unknown opcode \(first & 0x0F)") }
        guard second & 0x80 != 0 else { return .malformed("frames of a client must be masked") }
        let isLast = first & 0x80 != 0
        let short = Int(second & 0x7F)
        if opcode.isControl {
            guard isLast else { return .malformed("control frames cannot be fragmented") }
            guard short <= controlBytesMax else { return .malformed("a control frame has 125 bytes at most") }
        }
        let lengthBytes = short < 126 ? 0 : short == 126 ? 2 : 8
        let headerBytes = 2 + lengthBytes + 4
        guard bytes.count >= headerBytes else { return .needMoreBytes }
        var length: UInt64 = lengthBytes == 0 ? UInt64(short) : 0
        for byte in bytes.dropFirst(2).prefix(lengthBytes) { length = length << 8 | UInt64(byte) }
        guard lengthBytes != 2 || length > 125, lengthBytes != 8 || length > 0xFFFF else {
            return .malformed("a length must be written in as few bytes as possible")
        }
        guard let length = Int(exactly: length) else { return .malformed("the first bit of a length must be 0") }
        let mask = Array(bytes.dropFirst(2 + lengthBytes).prefix(4))
        return .frame(
            WebSocketFrame(opcode: opcode, isLast: isLast, length: length, mask: mask), headerBytes: headerBytes)
    }

    /// Encodes a complete, unfragmented message or control frame of the server, which is never masked.
    static func encode(_ opcode: Opcode, _ payload: some Collection<UInt8>) -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.reserveCapacity(payload.count + 10)
        bytes.append(0x80 | opcode.rawValue)
        let count = UInt64(payload.count)
        let lengthBytes = count < 126 ? 0 : count <= 0xFFFF ? 2 : 8
        bytes.append(lengthBytes == 0 ? UInt8(count) : lengthBytes == 2 ? 126 : 127)
        for place in (0..<lengthBytes).reversed() {
            bytes.append(UInt8(truncatingIfNeeded: count >> (8 * UInt64(place))))
        }
        bytes += payload
        return bytes
    }
}
