internal import Bytes

/// Parses and prints the values of flags. All functions are total.
public enum SettingsText {
    /// The text for a one-line message: in quotes, without control characters, cut after 80 characters.
    public static func quoted(_ text: some StringProtocol) -> String {
        let shown = String(String.UnicodeScalarView(text.unicodeScalars.prefix(80))).printable
        return "\"" + shown + (text.unicodeScalars.count > 80 ? "…\"" : "\"")
    }

    /// The name as it is, or in quotes if it is empty, long, or has other than printable ASCII characters.
    public static func plain(_ name: String) -> String {
        (1...80).contains(name.utf8.count) && name.utf8.allSatisfy { (0x21...0x7E).contains($0) } ? name : quoted(name)
    }

    /// The text without surrounding blanks and line ends.
    public static func trimmed(_ text: some StringProtocol) -> String {
        var bytes = Array(text.utf8)[...]
        let blank: Set<UInt8> = [0x20, 0x09, 0x0A, 0x0D]
        while let first = bytes.first, blank.contains(first) { bytes.removeFirst() }
        while let last = bytes.last, blank.contains(last) { bytes.removeLast() }
        return String(decoding: bytes, as: UTF8.self)
    }

    /// A boolean value, in any spelling of Go's flag package.
    public static func readBool(_ text: String) -> Bool? {
        switch text {
        case "1", "t", "T", "true", "TRUE", "True": true
        case "0", "f", "F", "false", "FALSE", "False": false
        default: nil
        }
    }

    /// A decimal integer with an optional sign.
    static func readInteger(_ text: String) -> Int64? {
        guard (1...20).contains(text.utf8.count) else { return nil }
        return Int64(text)
    }

    /// A duration as Go writes it (`1h30m`, `1.5s`, `100ms`, `0`), in nanoseconds; nil also if it exceeds an `Int64`.
    public static func readDuration(_ text: String) -> Int64? {
        var rest = text[...]
        let isNegative = rest.first == "-"
        if isNegative || rest.first == "+" { rest.removeFirst() }
        if rest == "0" { return 0 }
        guard !rest.isEmpty, rest.utf8.count <= 64 else { return nil }
        var total: Int64 = 0
        while !rest.isEmpty {
            guard let part = takeDurationPart(&rest) else { return nil }
            let (sum, overflow) = total.addingReportingOverflow(part)
            guard !overflow else { return nil }
            total = sum
        }
        return isNegative ? -total : total
    }

    /// Removes one number with its unit from the front, and returns its nanoseconds.
    private static func takeDurationPart(_ rest: inout Substring) -> Int64? {
        let whole = takeDigits(&rest)
        var fraction: Substring = ""
        if rest.first == "." {
            rest.removeFirst()
            fraction = takeDigits(&rest)
        }
        guard !(whole.isEmpty && fraction.isEmpty) else { return nil }
        let unit = rest.prefix { !($0 >= "0" && $0 <= "9") && $0 != "." }
        rest.removeFirst(unit.count)
        let nanoseconds: Int64
        switch unit {
        case "ns": nanoseconds = 1
        case "us", "µs", "μs": nanoseconds = 1_000
        case "ms": nanoseconds = 1_000_000
        case "s": nanoseconds = 1_000_000_000
        case "m": nanoseconds = 60_000_000_000
        case "h": nanoseconds = 3_600_000_000_000
        default: return nil
        }
        guard let count = whole.isEmpty ? 0 : Int64(whole) else { return nil }
        let (product, overflow) = count.multipliedReportingOverflow(by: nanoseconds)
        guard !overflow else { return nil }
        var part = product
        var place = nanoseconds
        for digit in fraction {
            place /= 10
            let (sum, overflow) = part.addingReportingOverflow(place * Int64(digit.wholeNumberValue ?? 0))
            guard !overflow else { return nil }
            part = sum
        }
        return part
    }

    private static func takeDigits(_ rest: inout Substring) -> Substring {
        let digits = rest.prefix { $0 >= "0" && $0 <= "9" }
        rest.removeFirst(digits.count)
        return digits
    }
}
