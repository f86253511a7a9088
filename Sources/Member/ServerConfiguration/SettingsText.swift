internal import Bytes
internal import YAML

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

    /// An integer with an optional sign: decimal, or as in Go with `0x`, `0o`, `0b` or `_`. Unsigned ones of 64 bits become the highest signed one.
    static func readInteger(_ text: String) -> Int64? {
        guard (1...80).contains(text.utf8.count) else { return nil }
        return Int64(text) ?? UInt64(text).map { Int64(clamping: $0) } ?? YAMLScalar(text).integer
    }
}
