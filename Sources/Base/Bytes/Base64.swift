/// Base64 (RFC 4648) with any alphabet: six bits per letter, most significant bits first.
public struct Base64: Sendable {
    /// The alphabet of §4. Reading also accepts the letters of §5.
    public static let standard = Base64(
        "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/", alsoReading: ["-": 62, "_": 63])
    /// The alphabet of §5, for URLs.
    public static let url = Base64("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_")

    private let letters: [UInt8]
    /// The value of each byte; 255 for a byte that is not in the alphabet.
    private let values: [UInt8]

    /// `letters` are the 64 letters in the order of their values.
    public init(_ letters: String, alsoReading others: KeyValuePairs<Unicode.Scalar, UInt8> = [:]) {
        self.letters = Array(letters.utf8)
        var values = [UInt8](repeating: 255, count: 256)
        for (value, letter) in self.letters.enumerated() { values[Int(letter)] = UInt8(value) }
        for (letter, value) in others { values[Int(UInt8(ascii: letter))] = value }
        self.values = values
    }

    // MARK: Encoding

    /// The text without padding.
    public func encode(_ bytes: [UInt8]) -> [UInt8] {
        var text: [UInt8] = []
        bytes.withUnsafeBytes { append($0, to: &text) }
        text.removeLast((3 - bytes.count % 3) % 3)
        return text
    }

    /// Appends the text with padding.
    public func append(_ bytes: UnsafeRawBufferPointer, to text: inout [UInt8]) {
        let start = text.count
        text.append(contentsOf: repeatElement(UInt8(ascii: "="), count: (bytes.count + 2) / 3 * 4))
        // Uses pointers, because values are long and encoding them blocks the event loop: this is several times faster.
        text.withUnsafeMutableBytes { all in
            letters.withUnsafeBufferPointer { letters in
                var (position, place) = (0, start)
                while position &+ 2 < bytes.count {
                    let group =
                        UInt32(bytes[position]) << 16 | UInt32(bytes[position &+ 1]) << 8
                        | UInt32(bytes[position &+ 2])
                    all[place] = letters[Int(group >> 18)]
                    all[place &+ 1] = letters[Int(group >> 12) & 63]
                    all[place &+ 2] = letters[Int(group >> 6) & 63]
                    all[place &+ 3] = letters[Int(group) & 63]
                    position &+= 3
                    place &+= 4
                }
                guard position < bytes.count else { return }
                var group = UInt32(bytes[position]) << 16
                if position &+ 1 < bytes.count { group |= UInt32(bytes[position &+ 1]) << 8 }
                all[place] = letters[Int(group >> 18)]
                all[place &+ 1] = letters[Int(group >> 12) & 63]
                if position &+ 1 < bytes.count { all[place &+ 2] = letters[Int(group >> 6) & 63] }
            }
        }
    }

    // MARK: Decoding

    /// Decodes a text with or without padding. Returns nil when a character is not in the alphabet, or the length or padding is invalid.
    /// Ignores unused bits.
    public func decode(_ text: ArraySlice<UInt8>) -> [UInt8]? {
        let padding = text.suffix(3).reversed().prefix { $0 == UInt8(ascii: "=") }.count
        guard padding == 0 || text.count % 4 == 0 && padding <= 2 else { return nil }
        return decode(text.dropLast(padding), isExact: false)
    }

    public func decode(_ text: [UInt8]) -> [UInt8]? { decode(text[...]) }

    /// Decodes only texts that ``encode(_:)`` can produce, so that no two texts have the same bytes.
    public func decodeExactly(_ text: ArraySlice<UInt8>) -> [UInt8]? { decode(text, isExact: true) }

    private func decode(_ text: ArraySlice<UInt8>, isExact: Bool) -> [UInt8]? {
        guard text.count % 4 != 1 else { return nil }
        var isValid = true
        let bytes = [UInt8](unsafeUninitializedCapacity: text.count * 3 / 4) { bytes, length in
            text.withUnsafeBufferPointer { letters in
                values.withUnsafeBufferPointer { values in
                    var (group, bits): (UInt32, UInt32) = (0, 0)
                    for place in 0..<letters.count {
                        let value = values[Int(letters[place])]
                        guard value != 255 else {
                            isValid = false
                            return
                        }
                        group = (group << 6 | UInt32(value)) & 0xFFFF
                        bits &+= 6
                        if bits >= 8 {
                            bits &-= 8
                            bytes[length] = UInt8(truncatingIfNeeded: group >> bits)
                            length &+= 1
                        }
                    }
                    if isExact, group & ((1 << bits) - 1) != 0 { isValid = false }
                }
            }
        }
        return isValid ? bytes : nil
    }
}
