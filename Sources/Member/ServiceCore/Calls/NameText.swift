package import Coordination
internal import LinuxSystem
package import MVCC

/// Formats names that users have chosen, for messages and for commands that can be pasted into a shell.
package enum NameText {
    /// The text goes into logs and terminals, so it has no control characters.
    package static func label(_ bytes: [UInt8]) -> String {
        let scalars = String(decoding: bytes, as: UTF8.self).unicodeScalars.map { scalar in
            [.control, .format, .lineSeparator, .paragraphSeparator].contains(scalar.properties.generalCategory)
                ? scalar.escaped(asASCII: true) : String(scalar)
        }
        return scalars.joined()
    }

    /// The name for use in a sentence: in quotes, unless it is a plain word.
    package static func shown(_ name: [UInt8]) -> String {
        let text = label(name)
        return ShellWord.quoted(text) == text ? text : "\"\(text)\""
    }

    /// One word of a shell. A name with invisible characters has the form `$'…'` of bash and zsh.
    private static func word(_ name: [UInt8]) -> String {
        if let text = visible(name) { return ShellWord.quoted(text) }
        let parts = name.map { byte in
            (0x20...0x7E).contains(byte) && !"'\\!".utf8.contains(byte)
                ? String(Unicode.Scalar(byte)) : "\\x\(byte < 16 ? "0" : "")\(String(byte, radix: 16))"
        }
        return "$'\(parts.joined())'"
    }

    /// The name as text; nil if it has a character that would not be displayed as it is.
    private static func visible(_ name: [UInt8]) -> String? {
        let letters: [Unicode.GeneralCategory] = [.uppercaseLetter, .lowercaseLetter, .otherLetter, .decimalNumber]
        guard let text = String(validating: name, as: UTF8.self) else { return nil }
        let isVisible = text.unicodeScalars.allSatisfy { scalar in
            (0x20...0x7E).contains(scalar.value)
                || letters.contains(scalar.properties.generalCategory)
                    && !scalar.properties.isDefaultIgnorableCodePoint
        }
        return isVisible ? text : nil
    }

    package static func title(_ name: LockName) -> String {
        if case .election = name { "election \(shown(name.bytes))" } else { "lock \(shown(name.bytes))" }
    }

    package static func id(_ lease: LeaseID) -> String { String(UInt64(bitPattern: lease.rawValue), radix: 16) }

    /// A command that breaks a lease by these names. For names that not every shell can pass, or that look like flags, it has the lease's ID instead.
    package static func breaking(_ lease: LeaseID, with command: String = "", _ names: [UInt8]...) -> String {
        guard !names.isEmpty, names.allSatisfy({ visible($0) != nil && $0.first != UInt8(ascii: "-") }) else {
            return "holdfast lease revoke \(id(lease))"
        }
        return "holdfast \(command) \(names.map(word).joined(separator: " "))"
    }

    /// The command that changes the position of a consumer.
    package static func resetting(_ consumer: [UInt8], of topic: Topic, _ flags: [String] = []) -> String {
        let names = [topic.name, consumer]
        let looksLikeFlag = names.contains { $0.first == UInt8(ascii: "-") }
        let words = looksLikeFlag ? flags + ["--"] + names.map(word) : names.map(word) + flags
        return "holdfast topic reset \(words.joined(separator: " "))"
    }

    /// Rounded down, in the units of the web page.
    package static func duration(seconds: UInt64) -> String {
        let units: [(seconds: UInt64, name: String)] = [(86_400, "d"), (3_600, "h"), (60, "min")]
        let unit = units.first { seconds >= 2 * $0.seconds } ?? (1, "s")
        return "\(seconds / unit.seconds) \(unit.name)"
    }
}
