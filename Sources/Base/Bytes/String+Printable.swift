extension StringProtocol {
    /// The text for a message of one line: characters that a terminal interprets are replaced by `?`.
    public var printable: String {
        String(String.UnicodeScalarView(unicodeScalars.lazy.map { $0.controlsTerminal ? "?" : $0 }))
    }
}

extension Unicode.Scalar {
    /// Control characters, line separators and changes of the writing direction.
    fileprivate var controlsTerminal: Bool {
        switch value {
        case 0..<0x20, 0x7F...0x9F, 0x200E...0x200F, 0x2028...0x202E, 0x2066...0x2069: true
        default: false
        }
    }
}
