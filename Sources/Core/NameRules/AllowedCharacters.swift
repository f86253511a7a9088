internal import UnicodeNames

/// The meaning of ``NamingPolicy/allowed``: ASCII characters and ranges, as in `a-z0-9._-`.
/// With the step `unicode` it may be a list with scripts, as in `Latin,Greek,0-9._-`. Only then commas are separators.
struct AllowedCharacters {
    private var scripts = Scripts()
    private var lists: [ArraySlice<UInt8>] = []
    private let hasScripts: Bool

    init(_ text: [UInt8], hasScripts: Bool) {
        self.hasScripts = hasScripts
        for item in hasScripts ? Self.items(text) : [] {
            if let script = Self.script(item) { scripts = scripts.union(script) } else { lists.append(item) }
        }
        if scripts.isEmpty { lists = [text[...]] }
    }

    /// Finds words that are meant as scripts, and would count as single letters.
    static func problem(of text: [UInt8], hasScripts: Bool) -> String? {
        for item in items(text) where isCapitalized(item.trimmed) && (script(item) == nil) == hasScripts {
            let word = String(decoding: item.trimmed, as: UTF8.self)
            return hasScripts
                ? "\(word) is not a script of Unicode, such as Latin, Cyrillic or Han"
                : "the script \(word) in allowed requires the step unicode"
        }
        return nil
    }

    /// Describes the first character that is not allowed; nil if all are.
    func firstOther(in value: [UInt8]) -> String? {
        guard hasScripts, let text = UnicodeText(utf8: value) else {
            return value.first { !isListed($0) }.map { Self.quoted(UInt32($0)) ?? "byte \($0)" }
        }
        return text.first { !($0 < 0x80 && isListed(UInt8($0))) && !scripts.includes($0) }
            .map { Self.quoted($0) ?? NamingPolicy.notation($0) }
    }

    /// A `-` between two bytes stands for all bytes between them.
    private func isListed(_ byte: UInt8) -> Bool {
        for var rest in lists {
            while let first = rest.popFirst() {
                guard rest.count >= 2, rest.first == UInt8(ascii: "-") else {
                    if byte == first { return true }
                    continue
                }
                let last = rest[rest.startIndex + 1]
                if first <= byte, byte <= last { return true }
                rest = rest.dropFirst(2)
            }
        }
        return false
    }

    private static func items(_ text: [UInt8]) -> [ArraySlice<UInt8>] { text.split(separator: UInt8(ascii: ",")) }

    private static func script(_ item: ArraySlice<UInt8>) -> Scripts? { Scripts(named: item.trimmed) }

    private static func isCapitalized(_ word: ArraySlice<UInt8>) -> Bool {
        word.count >= 3 && (0x41...0x5A).contains(word[word.startIndex])
            && word.dropFirst().allSatisfy { (0x61...0x7A).contains($0) }
    }

    private static func quoted(_ point: UInt32) -> String? {
        (0x21...0x7E).contains(point) ? "'\(Character(Unicode.Scalar(UInt8(point))))'" : nil
    }
}

extension ArraySlice<UInt8> {
    fileprivate var trimmed: Self {
        var bytes = drop { $0 == 0x20 }
        while bytes.last == 0x20 { bytes.removeLast() }
        return bytes
    }
}
