/// Splits bytes into valid UTF-8 characters and single invalid bytes.
package struct TextPieces: Sequence, IteratorProtocol {
    package enum Piece: Hashable {
        case scalar(Unicode.Scalar)
        case invalid(UInt8)
    }

    private let bytes: [UInt8]
    private var place = 0

    package init(_ bytes: [UInt8]) { self.bytes = bytes }

    package mutating func next() -> Piece? {
        guard place < bytes.count else { return nil }
        if bytes[place] < 0x80 {
            defer { place += 1 }
            return .scalar(Unicode.Scalar(bytes[place]))
        }
        var (parser, rest) = (Unicode.UTF8.ForwardParser(), bytes[place...].makeIterator())
        guard case .valid(let encoded) = parser.parseScalar(from: &rest) else {
            defer { place += 1 }
            return .invalid(bytes[place])
        }
        place += encoded.count
        return .scalar(Unicode.UTF8.decode(encoded))
    }
}

extension Unicode.Scalar {
    /// Whether a terminal shows the character: letters, marks, numbers, punctuation, symbols and the plain space.
    package var isPrintable: Bool {
        guard value != 0x20 else { return true }
        return switch properties.generalCategory {
        case .uppercaseLetter, .lowercaseLetter, .titlecaseLetter, .modifierLetter, .otherLetter, .nonspacingMark,
            .spacingMark, .enclosingMark, .decimalNumber, .letterNumber, .otherNumber, .connectorPunctuation,
            .dashPunctuation, .openPunctuation, .closePunctuation, .initialPunctuation, .finalPunctuation,
            .otherPunctuation, .mathSymbol, .currencySymbol, .modifierSymbol, .otherSymbol:
            true
        case .spaceSeparator, .lineSeparator, .paragraphSeparator, .control, .format, .surrogate, .privateUse,
            .unassigned:
            false
        @unknown default: false
        }
    }
}
