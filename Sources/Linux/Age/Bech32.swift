/// The text form of keys (BIP 173), in lower case.
enum Bech32 {
    private static let alphabet = Array("qpzry9x8gf2tvdw0s3jn54khce6mua7l".utf8)
    private static let generator: [UInt32] = [0x3B6A_57B2, 0x2650_8E6D, 0x1EA1_19FA, 0x3D42_33DD, 0x2A14_62B3]
    private static let checksumLetters = 6

    static func encode(_ bytes: [UInt8], prefix: String) -> String {
        var values = Array(regrouped(bytes + [0], from: 8, to: 5).prefix((bytes.count * 8 + 4) / 5))
        var summed: [UInt8] = prefix.utf8.map { $0 >> 5 }
        summed += [0] + prefix.utf8.map { $0 & 31 }
        summed += values + [UInt8](repeating: 0, count: checksumLetters)
        let checksum = remainder(of: summed) ^ 1
        for place in (0..<checksumLetters).reversed() { values.append(UInt8(checksum >> (5 * place) & 31)) }
        return prefix + "1" + String(decoding: values.map { alphabet[Int($0)] }, as: UTF8.self)
    }

    /// Nil unless ``encode(_:prefix:)`` gives this text, in any case.
    static func decode(_ text: String, prefix: String) -> [UInt8]? {
        let lower = text.lowercased()
        let letters = lower.utf8.dropFirst(prefix.utf8.count + 1).dropLast(checksumLetters)
        let bytes = regrouped(letters.map { UInt8(alphabet.firstIndex(of: $0) ?? 0) }, from: 5, to: 8)
        return encode(bytes, prefix: prefix) == lower ? bytes : nil
    }

    /// Drops the bits that fill no group.
    private static func regrouped(_ values: [UInt8], from: Int, to: Int) -> [UInt8] {
        var (groups, bits, count) = ([UInt8](), 0, 0)
        for value in values {
            (bits, count) = (bits << from | Int(value), count + from)
            while count >= to {
                count -= to
                groups.append(UInt8(bits >> count))
                bits &= (1 << count) - 1
            }
        }
        return groups
    }

    private static func remainder(of values: [UInt8]) -> UInt32 {
        values.reduce(1) { sum, value in
            var next = (sum & 0x1FF_FFFF) << 5 ^ UInt32(value)
            for bit in generator.indices where sum >> (25 + bit) & 1 == 1 { next ^= generator[bit] }
            return next
        }
    }
}
