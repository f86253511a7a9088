/// Parses and formats durations as on command lines: `5s`, `1m30s`, `1.5h`, `500ms`, `7d`.
public enum DurationText {
    private static let units: [(name: String, nanoseconds: Int64)] = [
        ("ns", 1), ("us", 1_000), ("ms", 1_000_000), ("s", 1_000_000_000), ("m", 60_000_000_000),
        ("h", 3_600_000_000_000), ("d", 86_400_000_000_000),
    ]
    /// A hundred years. With longer durations, sums could overflow a ``Duration``.
    private static let nanosecondsMax: Int64 = 3_200_000_000_000_000_000

    /// Parses a duration from zero to a hundred years. Nil if the text is invalid, which includes numbers other than 0 without a unit.
    public static func read(_ text: String) -> Duration? {
        nanoseconds(text).flatMap { (0...nanosecondsMax).contains($0) ? .nanoseconds($0) : nil }
    }

    /// Parses a number of this unit, such as `1500`, or a duration that is a whole multiple of it, such as `1.5s`.
    public static func count(_ text: String, of unit: TimeUnit) -> Int64? {
        Int64(text) ?? nanoseconds(text).flatMap { $0.isMultiple(of: unit.nanoseconds) ? $0 / unit.nanoseconds : nil }
    }

    /// Parses a duration with an optional sign, as Go does, and also days. Nil if it is invalid or exceeds an `Int64`.
    public static func nanoseconds(_ text: String) -> Int64? {
        var rest = ArraySlice(text.utf8)
        let isNegative = rest.first == UInt8(ascii: "-")
        if isNegative || rest.first == UInt8(ascii: "+") { rest.removeFirst() }
        if rest.elementsEqual("0".utf8) { return 0 }
        var total: Int64 = 0
        repeat {
            guard let part = takePart(&rest) else { return nil }
            let (sum, overflow) = total.addingReportingOverflow(part)
            guard !overflow else { return nil }
            total = sum
        } while !rest.isEmpty
        return isNegative ? -total : total
    }

    /// Removes one number with its unit from the front, and returns its nanoseconds.
    private static func takePart(_ rest: inout ArraySlice<UInt8>) -> Int64? {
        func take(while isPart: (UInt8) -> Bool) -> ArraySlice<UInt8> {
            let part = rest.prefix(while: isPart)
            rest.removeFirst(part.count)
            return part
        }
        let (digits, point) = (UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "."))
        let whole = String(decoding: take(while: digits.contains), as: UTF8.self)
        let points = take { $0 == point }
        let fraction = take(while: digits.contains)
        let spelled = String(decoding: take { !digits.contains($0) && $0 != point }, as: UTF8.self)
        // The micro sign and the Greek letter.
        let name = ["\u{B5}s", "\u{3BC}s"].contains(spelled) ? "us" : spelled
        guard points.count <= 1, !(whole.isEmpty && fraction.isEmpty), let count = whole.isEmpty ? 0 : Int64(whole),
            var place = units.first(where: { $0.name == name })?.nanoseconds
        else { return nil }
        let (product, isProductTooLarge) = count.multipliedReportingOverflow(by: place)
        var parts: Int64 = 0
        for digit in fraction {
            place /= 10
            parts += place * Int64(digit - digits.lowerBound)
        }
        let (sum, isSumTooLarge) = product.addingReportingOverflow(parts)
        return isProductTooLarge || isSumTooLarge ? nil : sum
    }

    /// Formats with at most three significant digits, in a suitable unit: `1.24ms`, `5s`.
    public static func write(_ duration: Duration) -> String {
        let unit = units.last { .nanoseconds($0.nanoseconds) <= min(duration, .seconds(1)) } ?? units[0]
        let count = significant(duration / .nanoseconds(unit.nanoseconds))
        let isWhole = count.contains(".") && count.drop { $0 != "." }.dropFirst().allSatisfy { $0 == "0" }
        return (isWhole ? String(count.prefix { $0 != "." }) : count) + unit.name
    }

    /// The format of Go: `1.234567ms`, `1m2.5s`.
    public static func go(_ duration: Duration) -> String {
        let (seconds, attoseconds) = duration.components
        let nanoseconds = Int(seconds) * 1_000_000_000 + Int(attoseconds / 1_000_000_000)
        func text(_ digits: Int, _ unit: String) -> String {
            let scale = (0..<digits).reduce(1) { product, _ in product * 10 }
            var fraction = String(nanoseconds % scale)
            fraction = String(repeating: "0", count: digits - fraction.count) + fraction
            while fraction.last == "0" { fraction.removeLast() }
            let whole = nanoseconds / scale
            let minutes = whole / 60
            let prefix =
                digits == 9 && minutes > 0 ? (minutes >= 60 ? "\(minutes / 60)h" : "") + "\(minutes % 60)m" : ""
            return "\(prefix)\(digits == 9 ? whole % 60 : whole)" + (fraction.isEmpty ? "" : ".\(fraction)") + unit
        }
        return switch nanoseconds {
        case 0: "0s"
        case ..<1_000: "\(nanoseconds)ns"
        case ..<1_000_000: text(3, "µs")
        case ..<1_000_000_000: text(6, "ms")
        default: text(9, "s")
        }
    }

    /// Formats whole seconds exactly, in the largest possible unit: `7d`, `90s`. Formats other durations as ``write(_:)`` does.
    public static func exact(_ duration: Duration) -> String {
        let (seconds, attoseconds) = duration.components
        let unit = units.map { (name: $0.name, seconds: $0.nanoseconds / 1_000_000_000) }
            .last { $0.seconds >= 1 && seconds.isMultiple(of: $0.seconds) }
        guard seconds != 0, attoseconds == 0, let unit else { return write(duration) }
        return "\(seconds / unit.seconds)\(unit.name)"
    }

    /// A number with three significant digits, or more if its integer part has more.
    public static func significant(_ number: Double) -> String {
        let places = number >= 100 ? 0 : number >= 10 ? 1 : 2
        return fixed(number, places: places)
    }

    /// A number with this many decimal places.
    public static func fixed(_ number: Double, places: Int) -> String {
        let factor = [1, 10, 100, 1_000][min(places, 3)]
        let whole = Int((number * Double(factor)).rounded())
        guard places > 0 else { return "\(whole)" }
        let fraction = String(whole % factor)
        return "\(whole / factor)." + String(repeating: "0", count: places - fraction.count) + fraction
    }
}

/// The unit of a flag whose value may be a plain number.
public enum TimeUnit: String, Hashable, Sendable {
    case milliseconds, seconds, minutes

    var nanoseconds: Int64 {
        switch self {
        case .milliseconds: 1_000_000
        case .seconds: 1_000_000_000
        case .minutes: 60_000_000_000
        }
    }
}
