/// Measures distances between the keys of a group with boundaries, to estimate where the keys lie that no worker has
/// reported.
///
/// A key is read as a number. The digits of each place are the kinds of characters that the known keys have there, so
/// half way from `order/1900` to `order/2100` is `order/2000`.
struct KeyScale {
    /// A range of keys as an interval from 0 to 1.
    struct Span {
        fileprivate var prefix: [UInt8]
        fileprivate var digits: ArraySlice<[UInt8]>
        fileprivate var lower = 0.0
        fileprivate var width = 1.0

        /// The part of the range that precedes a key.
        func fraction(of key: [UInt8]) -> Double { min(max((number(key) - lower) / width, 0), 1) }

        /// The key that this part of the range precedes.
        func key(at fraction: Double) -> [UInt8] {
            var (number, key) = (Int(lower + fraction * width), [UInt8]())
            for digits in digits.reversed() {
                key.append(digits[number % digits.count])
                number /= digits.count
            }
            return prefix + key.reversed()
        }

        fileprivate func number(_ key: [UInt8]) -> Double {
            guard key.starts(with: prefix) else { return key.lexicographicallyPrecedes(prefix) ? 0 : .infinity }
            // After a byte that is no digit, the key lies before all keys with the next digit.
            var (number, isExact) = (0.0, true)
            for place in digits.indices {
                let digit = isExact && place < key.count ? digits[place].count { $0 < key[place] } : 0
                isExact = isExact && place < key.count && digits[place].contains(key[place])
                number = number * Double(digits[place].count) + Double(digit)
            }
            return number
        }
    }

    /// Up to this number a `Double` counts exactly.
    private static let numberMax = 0x1p52
    /// If no key is reported, keys are assumed to be this many bytes longer than the boundaries.
    private static let unknownPlaces = 4
    /// Keys that lie within this part of a range say nothing about where the others end.
    private static let narrow = 1.0 / 64

    private let boundaries: [[UInt8]]
    private let digits: [[UInt8]]
    /// What all known keys begin with.
    private let prefix: [UInt8]
    private let last: [UInt8]
    /// The first and the last reported key.
    private let reported: (first: [UInt8], last: [UInt8])?

    init(boundaries: [[UInt8]], keys: [[UInt8]]) {
        self.boundaries = boundaries
        let known = boundaries + keys
        var seen: [Set<UInt8>] = []
        for key in known {
            seen += Array(repeating: [], count: max(0, key.count - seen.count))
            for (place, byte) in key.enumerated() { seen[place].insert(byte) }
        }
        var digits = seen.map(Self.digits)
        if keys.isEmpty, let last = digits.last { digits += Array(repeating: last, count: Self.unknownPlaces) }
        self.digits = Array(digits.prefix(PartitionLimits.splitKeyBytesMax - 1))
        last = known.max { $0.lexicographicallyPrecedes($1) } ?? []
        let first = known.min { $0.lexicographicallyPrecedes($1) } ?? []
        reported = keys.min { $0.lexicographicallyPrecedes($1) }.map { first in
            (first, keys.max { $0.lexicographicallyPrecedes($1) } ?? first)
        }
        // The first place stays open even if only one key is known.
        prefix = first == last ? [] : Self.commonPrefix(first, last)
    }

    /// From the first key that may exist to the last known one.
    var whole: Span { span(from: prefix, to: last, includesEnd: true) }

    /// From the first reported key to the last. Boundaries may lie far outside.
    var occupied: Span? { reported.map { span(from: $0.first, to: $0.last, includesEnd: true) } }

    /// The range with the boundaries of its initial partition in place of open ends.
    func bounded(_ range: PartitionRange) -> PartitionRange {
        var range = range
        if range.start.isEmpty, range.base > 0 { range.start = boundaries[range.base - 1] }
        if range.end.isEmpty, range.base < boundaries.count { range.end = boundaries[range.base] }
        return range
    }

    /// The span of a range. One without an end ends at its last reported key, unless that is close to its start.
    func span(of range: PartitionRange, lastKey: [UInt8]?) -> Span {
        let range = bounded(range)
        let start = range.start.isEmpty ? prefix : range.start
        guard range.end.isEmpty else { return span(from: start, to: range.end) }
        let far = span(from: start, to: prefix + [.max])
        guard let lastKey, far.fraction(of: lastKey) > Self.narrow else { return far }
        return span(from: start, to: lastKey, includesEnd: true)
    }

    private func span(from start: [UInt8], to end: [UInt8], includesEnd: Bool = false) -> Span {
        let common = Array(Self.commonPrefix(start, end).prefix(digits.count))
        var (count, size) = (common.count, 1.0)
        while count < digits.count, size * Double(digits[count].count) <= Self.numberMax {
            size *= Double(digits[count].count)
            count += 1
        }
        var span = Span(prefix: common, digits: digits[common.count..<count])
        span.lower = span.number(start)
        span.width = max(min(span.number(end) + (includesEnd ? 1 : 0), size) - span.lower, 1)
        return span
    }

    private static func commonPrefix(_ one: [UInt8], _ other: [UInt8]) -> [UInt8] {
        zip(one, other).prefix { $0 == $1 }.map(\.0)
    }

    /// Decimal digits, hexadecimal ones, or letters, if one of them was seen; punctuation only as it was seen; or all bytes.
    private static func digits(_ seen: Set<UInt8>) -> [UInt8] {
        guard seen.allSatisfy({ $0 >= 0x20 && $0 < 0x7F }) else { return Array(0...UInt8.max) }
        let decimal = UInt8(ascii: "0")...UInt8(ascii: "9")
        let hasDecimal = seen.contains(where: decimal.contains)
        var digits = hasDecimal ? seen.union(decimal) : seen
        for a in [UInt8(ascii: "a"), UInt8(ascii: "A")] {
            guard let highest = seen.filter((a..<a + 26).contains).max() else { continue }
            digits.formUnion(a..<a + (hasDecimal && highest < a + 6 ? 6 : 26))
        }
        return digits.sorted()
    }
}
