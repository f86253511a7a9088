internal import CUnicode

/// The normalization forms of the Unicode Standard, §3.11.
extension UnicodeText {
    /// NFD.
    var decomposed: Self {
        guard points.contains(where: { $0 >= Self.firstDecomposable }) else { return self }
        let hasSyllables = points.contains(where: Hangul.syllables.contains)
        return (hasSyllables ? Self(points.flatMap(Hangul.decomposition)) : self).replaced(\.decomposition).reordered
    }

    /// Applies a mapping to text in NFD. The result is in NFD.
    @inline(__always)
    func mapped(_ mapping: (cunicode_properties) -> UInt16) -> Self { replaced(mapping).reordered }

    /// NFC of text in NFD.
    var composed: Self {
        guard points.contains(where: { $0 >= Self.firstMark && $0.has(CUNICODE_COMBINES) }) else { return self }
        var result: [UInt32] = []
        result.reserveCapacity(points.count)
        var starter: Int?
        var lastClass: UInt8 = 0
        for point in points {
            let combiningClass = point.properties.combining_class
            if let starter, point.has(CUNICODE_COMBINES), starter == result.count - 1 || lastClass < combiningClass,
                let composite = Self.composite(result[starter], point)
            {
                result[starter] = composite
                continue
            }
            if combiningClass == 0 { starter = result.count }
            lastClass = combiningClass
            result.append(point)
        }
        return Self(result)
    }

    private static let firstDecomposable: UInt32 = 0xC0
    private static let firstMark: UInt32 = 0x300

    @inline(__always)
    private func replaced(_ mapping: (cunicode_properties) -> UInt16) -> Self {
        guard points.contains(where: { mapping($0.properties) != 0 }) else { return self }
        var result: [UInt32] = []
        result.reserveCapacity(points.count + 8)
        for point in points {
            let number = mapping(point.properties)
            guard number != 0 else {
                result.append(point)
                continue
            }
            let stored = cunicode_mapping(number)
            for place in 0..<Int(stored[0]) { result.append(stored[place + 1]) }
        }
        return Self(result)
    }

    /// Sorts each run of marks by combining class. An insertion sort, because it is stable and names are short.
    private var reordered: Self {
        var points = points
        for end in points.indices where points[end] >= Self.firstMark {
            let combiningClass = points[end].properties.combining_class
            var place = end
            while combiningClass != 0, place > 0, points[place - 1].properties.combining_class > combiningClass {
                points.swapAt(place - 1, place)
                place -= 1
            }
        }
        return Self(points)
    }

    private static func composite(_ first: UInt32, _ second: UInt32) -> UInt32? {
        if let syllable = Hangul.composite(first, second) { return syllable }
        let composite = cunicode_composite(first, second)
        return composite == 0 ? nil : composite
    }
}

/// Korean syllables are computed from their letters (§3.12).
private enum Hangul {
    static let syllables: Range<UInt32> = 0xAC00..<0xD7A4
    private static let leading: Range<UInt32> = 0x1100..<0x1113
    private static let vowels: Range<UInt32> = 0x1161..<0x1176
    /// The first stands for a syllable without a trailing consonant.
    private static let trailing: Range<UInt32> = 0x11A7..<0x11C3
    private static let vowelCount: UInt32 = 21
    private static let trailingCount: UInt32 = 28

    static func decomposition(_ point: UInt32) -> [UInt32] {
        guard syllables.contains(point) else { return [point] }
        let (pair, last) = (point - syllables.lowerBound).quotientAndRemainder(dividingBy: trailingCount)
        let letters = [leading.lowerBound + pair / vowelCount, vowels.lowerBound + pair % vowelCount]
        return last == 0 ? letters : letters + [trailing.lowerBound + last]
    }

    static func composite(_ first: UInt32, _ second: UInt32) -> UInt32? {
        if leading.contains(first), vowels.contains(second) {
            let pair = (first - leading.lowerBound) * vowelCount + second - vowels.lowerBound
            return syllables.lowerBound + pair * trailingCount
        }
        guard syllables.contains(first), (first - syllables.lowerBound) % trailingCount == 0,
            trailing.dropFirst().contains(second)
        else { return nil }
        return first + second - trailing.lowerBound
    }
}
