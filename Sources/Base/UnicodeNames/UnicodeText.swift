internal import CUnicode

/// Code points, with the transformations by which names are compared. It uses only this program's own tables.
public struct UnicodeText: Hashable, Sendable {
    /// The version of the tables, such as `15.0.0`.
    public static let version = String(cString: cunicode_version)

    var points: [UInt32]

    init(_ points: [UInt32]) { self.points = points }

    /// Nil if the bytes are not UTF-8.
    public init?(utf8 bytes: [UInt8]) {
        guard bytes.contains(where: { $0 >= 0x80 }) else {
            points = bytes.map(UInt32.init)
            return
        }
        var points: [UInt32] = []
        points.reserveCapacity(bytes.count)
        let isInvalid = transcode(bytes.makeIterator(), from: UTF8.self, to: UTF32.self, stoppingOnError: true) {
            points.append($0)
        }
        guard !isInvalid else { return nil }
        self.points = points
    }

    public var utf8: [UInt8] {
        guard points.contains(where: { $0 >= 0x80 }) else { return points.map(UInt8.init) }
        var bytes: [UInt8] = []
        bytes.reserveCapacity(points.count + 8)
        for point in points {
            if point < 0x80 {
                bytes.append(UInt8(point))
            } else if let scalar = Unicode.Scalar(point) {
                bytes += scalar.utf8
            }
        }
        return bytes
    }

    public var isEmpty: Bool { points.isEmpty }

    /// The first code point that Unicode ``version`` has not assigned.
    public var firstUnassigned: UInt32? { points.first { $0.has(CUNICODE_UNASSIGNED) } }

    /// The first control character or line separator.
    public var firstControl: UInt32? { points.first { $0.has(CUNICODE_CONTROL) } }

    /// The first code point for which `isWanted` is true.
    public func first(where isWanted: (UInt32) -> Bool) -> UInt32? { points.first(where: isWanted) }

    /// Without white space at both ends.
    public var trimmed: Self {
        guard let first = points.firstIndex(where: { !$0.has(CUNICODE_WHITE_SPACE) }),
            let last = points.lastIndex(where: { !$0.has(CUNICODE_WHITE_SPACE) })
        else { return Self([]) }
        return last - first + 1 == points.count ? self : Self(Array(points[first...last]))
    }

    /// `toNFKC_Casefold(NFD(X))`, the identifier caseless match of the Unicode Standard (§3.13, D147).
    public var folded: Self { decomposed.mapped(\.nfkc_casefold).composed }

    /// The confusable skeleton of UTS #39, §4.
    var skeleton: Self { decomposed.mapped(\.prototype) }

    /// Equal for texts whose skeletons are equal, or differ only in case: the skeleton of `0` is `O`.
    public var lookalike: Self { caselessSkeleton.trimmed.shortened }

    /// Unlike ``lookalike``, it consists of the results for the single characters.
    var caselessSkeleton: Self { skeleton.mapped(\.nfkc_casefold).mapped(\.prototype) }

    /// A caseless skeleton as it is stored.
    var shortened: Self {
        // No skeleton contains an m, because its prototype is rn. So this keeps different skeletons apart, and most names are their own result.
        let (r, n, m): (UInt32, UInt32, UInt32) = (0x72, 0x6E, 0x6D)
        var points: [UInt32] = []
        points.reserveCapacity(self.points.count)
        for point in self.points {
            if point == n, points.last == r { points[points.count - 1] = m } else { points.append(point) }
        }
        return Self(points).composed
    }
}

extension UInt32 {
    var properties: cunicode_properties { cunicode_properties_of(self) }

    func has(_ flag: Int) -> Bool { Int(properties.flags) & flag != 0 }
}
