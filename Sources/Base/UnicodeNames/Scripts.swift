internal import CUnicode

/// A set of scripts, such as Latin and Greek.
public struct Scripts: Hashable, Sendable {
    private var words: SIMD4<UInt64>

    public init() { words = .zero }

    private init(words: SIMD4<UInt64>) { self.words = words }

    /// The script with this name in Unicode, in any case; nil if there is none.
    public init?(named name: some Collection<UInt8>) {
        guard let number = Self.numbers[name.map(Self.lowercased)] else { return nil }
        words = .zero
        words[number / 64] = 1 << UInt64(number % 64)
    }

    /// The scripts that use a code point: its property Script_Extensions.
    init(of point: UInt32) {
        let set = cunicode_script_set(point.properties.scripts)
        words = SIMD4(set.low, set.middle, set.high, 0)
    }

    public var isEmpty: Bool { words == .zero }

    public func union(_ other: Self) -> Self { Self(words: words | other.words) }

    /// Whether one of these scripts uses the code point. Accents and other marks that all scripts use count for each.
    public func includes(_ point: UInt32) -> Bool { !isEmpty && Self(of: point).meets(union(.inherited)) }

    func intersection(_ other: Self) -> Self { Self(words: words & other.words) }

    func meets(_ other: Self) -> Bool { !intersection(other).isEmpty }

    var firstName: String {
        Self.names.indices.first { words[$0 / 64] >> UInt64($0 % 64) & 1 == 1 }.map { Self.names[$0] } ?? ""
    }

    private static let names = String(cString: cunicode_script_names).split(separator: " ").map(String.init)
    private static let numbers = Dictionary(uniqueKeysWithValues: zip(names.map { $0.utf8.map(lowercased) }, 0...))

    private static func lowercased(_ byte: UInt8) -> UInt8 { (0x41...0x5A).contains(byte) ? byte | 0x20 : byte }

    private static func all(_ names: String...) -> Self {
        names.compactMap { Self(named: $0.utf8) }.reduce(Self()) { $0.union($1) }
    }

    private static let inherited = all("Inherited")
    /// Digits, punctuation and marks, which go with every script.
    fileprivate static let shared = all("Common", "Inherited")
    /// Japanese, Chinese and Korean, each with Latin.
    fileprivate static let languages = [
        all("Latin", "Han", "Hiragana", "Katakana"), all("Latin", "Han", "Bopomofo"), all("Latin", "Han", "Hangul"),
    ]
}

extension UnicodeText {
    /// The names of the scripts that the text mixes, in its order. Empty if it is "highly restrictive" by UTS #39, §5.2.
    public var mixedScripts: [String] {
        guard points.contains(where: { $0 >= 0x80 }) else { return [] }
        let sets = points.lazy.map(Scripts.init(of:)).filter { !$0.meets(.shared) }
        guard let first = sets.first, sets.reduce(first, { $0.intersection($1) }).isEmpty,
            !Scripts.languages.contains(where: { sets.allSatisfy($0.meets) })
        else { return [] }
        var common: [Scripts] = []
        for set in sets {
            if let place = common.firstIndex(where: set.meets) {
                common[place] = common[place].intersection(set)
            } else {
                common.append(set)
            }
        }
        return common.map(\.firstName)
    }
}
