/// Quotes text as one word of a shell command, for commands that users copy.
public enum ShellWord {
    /// Returns the text unchanged if it has no special characters for a shell, otherwise in single quotes.
    public static func quoted(_ text: String) -> String {
        let isPlain = text.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"): true
            // + , - . / digits and the colon
            case UInt8(ascii: "+")...UInt8(ascii: ":"), UInt8(ascii: "="), UInt8(ascii: "@"), UInt8(ascii: "_"): true
            default: false
            }
        }
        // By scalars: a quote and a combining mark are one character, and a shell still sees the quote.
        let escaped = text.unicodeScalars.map { $0 == "'" ? "'\\''" : String($0) }
        return isPlain && !text.isEmpty ? text : "'\(escaped.joined())'"
    }
}
