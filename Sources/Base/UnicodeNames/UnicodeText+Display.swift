internal import CUnicode

/// Finds text that is displayed as another text, although neither its folded form nor its skeleton is that of the other.
extension UnicodeText {
    /// The first character with the property Bidi_Control. It can reverse the text around it.
    public var firstDirectionControl: UInt32? {
        points.first { point in
            switch point {
            case 0x61C, 0x200E, 0x200F, 0x202A...0x202E, 0x2066...0x2069: true
            default: false
            }
        }
    }

    /// The first character that is displayed as a gap or as nothing, is no white space, and takes up room or stays after folding.
    public var firstBlank: UInt32? {
        points.first { point in
            switch point {
            // The fillers of Hangul and Khitan, the empty Braille pattern, the null notehead, and the Tifinagh joiner.
            case 0x115F, 0x1160, 0x3164, 0xFFA0, 0x16FE4, 0x2800, 0x1D159, 0x2D7F: true
            // Annotations, the object replacement character, and the controls and blanks of hieroglyphs.
            case 0xFFF9...0xFFFC, 0x13430...0x13442: true
            default: false
            }
        }
    }

    /// The first character for private use, which each font displays as it likes.
    public var firstPrivate: UInt32? { points.first { (0xE000...0xF8FF).contains($0) || $0 >= 0xF0000 } }

    /// The first mark that adds nothing visible: one without a letter, one that is repeated, or a dot on a letter that has one (UTS #39, §5.4).
    public var firstHiddenMark: UInt32? {
        // A capital I takes a dot, and its skeleton is l.
        let points = skeleton.points.filter { !Self([$0]).folded.isEmpty }
        return points.indices.first { place in
            guard points[place].properties.combining_class != 0 else { return false }
            return place == 0 || points[place - 1] == points[place]
                || points[place] == 0x307 && [0x69, 0x6A].contains(points[place - 1])
        }.map { points[$0] }
    }

    /// Web pages display several spaces as one.
    public var hasRepeatedSpace: Bool {
        zip(points, points.dropFirst()).contains { $0.has(CUNICODE_WHITE_SPACE) && $1.has(CUNICODE_WHITE_SPACE) }
    }

    /// Whether folded text has letters that run from right to left, and could be read as a text with another order.
    /// That is so unless it begins with such a letter and ends with a letter or digit (RFC 5893, §2), and if all of them look like other letters.
    public var hasAmbiguousDirection: Bool {
        guard points.contains(where: Self.isRightToLeft) else { return false }
        let bases = points.filter { $0.properties.combining_class == 0 }
        guard let first = bases.first, let last = bases.last else { return true }
        return !Self.isRightToLeft(first) || !(Self.isRightToLeft(last) || Self.isDigit(last))
            || !skeleton.points.contains { Self.isRightToLeft($0) && $0.properties.combining_class == 0 }
    }

    /// By the ranges that Unicode reserves for such scripts.
    private static func isRightToLeft(_ point: UInt32) -> Bool {
        switch point {
        case 0x590...0x8FF, 0xFB1D...0xFDFF, 0xFE70...0xFEFE, 0x10800...0x10FFF, 0x1E800...0x1EFFF: !isDigit(point)
        default: false
        }
    }

    private static func isDigit(_ point: UInt32) -> Bool {
        (0x30...0x39).contains(point) || (0x660...0x669).contains(point) || (0x6F0...0x6F9).contains(point)
    }
}
