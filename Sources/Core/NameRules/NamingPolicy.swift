internal import UnicodeNames

/// How the values of a namespace are normalised, so that equal ones have equal bytes, and which of them are allowed.
///
/// The member that proposes a claim applies the policy, and the entry contains the result. The state machine applies it to blocks and in a
/// ``PolicyConversion``, so the forms of a value can change only with a feature level.
/// Without the step `unicode`, characters beyond ASCII are compared as they are.
public struct NamingPolicy: Hashable, Sendable {
    /// The steps of the normalisation, in the order of these numbers, after ``unicode``.
    public struct Steps: OptionSet, Hashable, Sendable {
        public let rawValue: UInt8

        public init(rawValue: UInt8) { self.rawValue = rawValue }

        /// Removes spaces, tabs and line breaks at both ends.
        public static let trim = Self(rawValue: 1)
        /// Changes `A` to `Z` into `a` to `z`.
        public static let lowercase = Self(rawValue: 2)
        /// Requires an ASCII email address, and changes the part after the `@` to lower case. Members add ``lowercase`` where this step is new.
        public static let email = Self(rawValue: 4)
        /// Removes `+` and everything after it from the part before the `@`.
        public static let withoutTag = Self(rawValue: 8)
        /// Removes dots from the part before the `@`.
        public static let withoutDots = Self(rawValue: 16)
        /// Applies NFKC case folding, and removes white space at both ends.
        public static let unicode = Self(rawValue: 32)
        /// Also compares values by their confusable skeletons. Requires ``unicode``.
        public static let lookalike = Self(rawValue: 64)
        static let all: UInt8 = 127

        /// The steps, with the names that clients use.
        public static let named: [(name: String, step: Self)] = [
            ("trim", .trim), ("ascii-lowercase", .lowercase), ("email", .email), ("email-without-tag", .withoutTag),
            ("email-without-dots", .withoutDots), ("unicode", .unicode), ("lookalike", .lookalike),
        ]
    }

    /// Why a value is not allowed: a sentence without its subject and full stop.
    public struct Failure: Error, Hashable, Sendable {
        public var reason: String
    }

    public var steps: Steps
    /// The bytes that a normalised value can contain, such as `a-z0-9._-`; empty for all. With ``Steps/unicode`` it may name scripts.
    public var allowed: [UInt8]
    /// The minimum and maximum length of a normalised value in bytes.
    public var bytesMin: Int
    public var bytesMax: Int
    /// Words that cannot be claimed, one per line.
    public var reserved: [UInt8]
    /// With ``Steps/unicode``: the version of Unicode by which the claims are stored.
    public internal(set) var unicodeVersion: [UInt8] = []
    /// With ``Steps/unicode``: all forms in which the reserved values are compared, one per line.
    var reservedForms: [UInt8] = []

    public init(
        steps: Steps = [], allowed: [UInt8] = [], bytesMin: Int = 1, bytesMax: Int = UniqueLimits.valueBytesMax,
        reserved: [UInt8] = []
    ) {
        self.steps = steps
        self.allowed = allowed
        self.bytesMin = bytesMin
        self.bytesMax = bytesMax
        self.reserved = reserved
        guard steps.contains(.unicode) else { return }
        unicodeVersion = Array(UnicodeText.version.utf8)
        reservedForms = formsOfReservedValues
    }

    /// Normalises a value, whether or not it can be claimed.
    public func normalised(_ value: [UInt8]) throws(Failure) -> [UInt8] {
        var bytes = steps.contains(.unicode) ? try folded(value)[...] : value[...]
        if steps.contains(.trim) {
            bytes = bytes.drop(while: Self.isBlank)
            while let last = bytes.last, Self.isBlank(last) { bytes.removeLast() }
        }
        if steps.contains(.lowercase) { bytes = Self.lowercased(bytes)[...] }
        return steps.contains(.email) ? try mailAddress(bytes) : Array(bytes)
    }

    /// All forms in which a value is compared, whether or not it can be claimed.
    public func forms(of value: [UInt8]) throws(Failure) -> NameForms {
        let normalised = try normalised(value)
        return NameForms(value: normalised, lookalikes: lookalikes(of: value, normalised))
    }

    /// Normalises a value. Throws if it cannot be claimed.
    public func admitted(_ value: [UInt8]) throws(Failure) -> [UInt8] {
        let forms = try forms(of: value)
        try admit(value, as: forms)
        return forms.value
    }

    /// Throws if a value, which has these forms, cannot be claimed.
    public func admit(_ written: [UInt8], as forms: NameForms) throws(Failure) {
        guard forms.value.count >= bytesMin else { throw Failure(reason: "has fewer than \(bytesMin) bytes") }
        guard forms.value.count <= bytesMax else { throw Failure(reason: "has more than \(bytesMax) bytes") }
        let characters = allowed.isEmpty ? nil : AllowedCharacters(allowed, hasScripts: steps.contains(.unicode))
        if let other = characters?.firstOther(in: forms.value) {
            throw Failure(reason: "has \(other), and only \(String(decoding: allowed, as: UTF8.self)) is allowed")
        }
        try checkReserved(forms)
        try checkScripts(of: forms.value)
        try checkDisplay(of: written, forms.value)
    }

    private func checkReserved(_ forms: NameForms) throws(Failure) {
        guard !reserved.isEmpty else { return }
        // The stored forms accept most values without folding each reserved word.
        if steps.contains(.unicode) {
            let stored = reservedForms.split(separator: UInt8(ascii: "\n"))
            let similar =
                steps.contains(.lookalike)
                ? forms.formsOfWords { start in stored.contains { $0.starts(with: start) } } : []
            guard similar.map({ (forms.all + $0).contains { stored.contains($0[...]) } }) ?? true else { return }
        }
        let words = reserved.split(separator: UInt8(ascii: "\n")).map(Array.init)
        if words.contains(where: { (try? normalised($0)) == forms.value }) {
            throw Failure(reason: "is a reserved word")
        }
        if words.contains(where: { isWord($0, like: forms) }) { throw Failure(reason: "looks like a reserved word") }
    }

    private static func isBlank(_ byte: UInt8) -> Bool { [0x20, 0x09, 0x0A, 0x0D].contains(byte) }

    static func lowercased(_ bytes: ArraySlice<UInt8>) -> [UInt8] {
        bytes.map { (UInt8(ascii: "A")...UInt8(ascii: "Z")).contains($0) ? $0 | 0x20 : $0 }
    }
}

/// Email addresses: `dot-atom@domain` of RFC 5322 with the length limits of RFC 5321.
/// Quoted names, IP addresses and characters other than ASCII are not supported.
extension NamingPolicy {
    func mailAddress(_ bytes: ArraySlice<UInt8>) throws(Failure) -> [UInt8] {
        guard let at = bytes.firstIndex(of: UInt8(ascii: "@")) else {
            throw Failure(reason: "is not a valid email address")
        }
        guard bytes.allSatisfy({ $0 < 0x80 }) else {
            throw Failure(reason: "is an email address with characters other than ASCII")
        }
        let local = bytes[..<at]
        let domain = bytes[(at + 1)...]
        guard Self.isLocalPart(local), Self.isDomain(domain) else {
            throw Failure(reason: "is not a valid email address")
        }
        return mailbox(local) + [UInt8(ascii: "@")] + Self.lowercased(domain)
    }

    /// The significant part of what precedes the `@`.
    func mailbox(_ written: ArraySlice<UInt8>) -> [UInt8] {
        var local = written
        if steps.contains(.withoutTag), let plus = local.firstIndex(of: UInt8(ascii: "+")), plus > local.startIndex {
            local = local[..<plus]
        }
        return steps.contains(.withoutDots) ? local.filter { $0 != UInt8(ascii: ".") } : Array(local)
    }

    /// The characters that are allowed before the `@`, in addition to letters, digits and dots.
    private static let marks = Array("!#$%&'*+-/=?^_`{|}~".utf8)

    private static func isLocalPart(_ bytes: ArraySlice<UInt8>) -> Bool {
        (1...64).contains(bytes.count)
            && bytes.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
                .allSatisfy { !$0.isEmpty && $0.allSatisfy { isAlphanumeric($0) || marks.contains($0) } }
    }

    private static func isDomain(_ bytes: ArraySlice<UInt8>) -> Bool {
        let hyphen = UInt8(ascii: "-")
        return (1...253).contains(bytes.count)
            && bytes.split(separator: UInt8(ascii: "."), omittingEmptySubsequences: false)
                .allSatisfy { label in
                    (1...63).contains(label.count) && label.first != hyphen && label.last != hyphen
                        && label.allSatisfy { isAlphanumeric($0) || $0 == hyphen }
                }
    }

    private static func isAlphanumeric(_ byte: UInt8) -> Bool {
        switch byte {
        case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
            UInt8(ascii: "0")...UInt8(ascii: "9"):
            true
        default: false
        }
    }
}
