internal import Glibc

/// Turns the bytes of a user's file into text. All readers of such files use it.
public enum FileText {
    public struct EncodingError: Error, Hashable, Sendable {
        /// Counted from 1.
        public var line: Int
        public var reason: String
    }

    private static let utf8Mark: [UInt8] = [0xEF, 0xBB, 0xBF]
    private static let marks = [("UTF-8", utf8Mark), ("UTF-16LE", [0xFF, 0xFE]), ("UTF-16BE", [0xFE, 0xFF])]

    /// Returns the text in UTF-8. The content never decides the encoding.
    ///
    /// - Parameters:
    ///   - encoding: as iconv(3) names it, for a file that does not declare its own with a byte order mark.
    ///   - dropsInvalid: whether to leave out invalid bytes, for a format in which only ASCII counts.
    public static func utf8(_ file: [UInt8], encoding: String = "UTF-8", dropsInvalid: Bool = false)
        throws(EncodingError) -> [UInt8]
    {
        let (encoding, mark) = marks.first { file.starts(with: $1) } ?? (encoding, [])
        let converter = iconv_open("UTF-8", encoding)
        guard Int(bitPattern: converter) != -1 else {
            throw EncodingError(line: 1, reason: "the C library cannot read \(encoding): save the file as UTF-8")
        }
        defer { iconv_close(converter) }
        var left = file.count - mark.count
        // No byte becomes more than 3.
        let text = [UInt8](unsafeUninitializedCapacity: 3 * left) { buffer, count in
            file.withUnsafeBufferPointer { file in
                var source = UnsafeMutablePointer<CChar>(OpaquePointer(file.baseAddress)).map { $0 + mark.count }
                var (target, room) = (UnsafeMutablePointer<CChar>(OpaquePointer(buffer.baseAddress)), buffer.count)
                while left > 0, iconv(converter, &source, &left, &target, &room) == -1, dropsInvalid, left > 0 {
                    (source, left) = (source?.successor(), left - 1)
                }
                // A converter that combines letters with accents holds the last one back.
                iconv(converter, nil, nil, &target, &room)
                count = buffer.count - room
            }
        }
        guard left == 0 else {
            throw EncodingError(line: 1 + text.count { $0 == 0x0A }, reason: "the text is not \(encoding)")
        }
        return text
    }

    /// Removes a byte order mark, for lines that stay bytes, such as keys and messages.
    public static func unmarked(_ bytes: ArraySlice<UInt8>) -> ArraySlice<UInt8> {
        bytes.starts(with: utf8Mark) ? bytes.dropFirst(utf8Mark.count) : bytes
    }
}
