internal import UnicodeNames

/// The forms in which a value is compared. Two claims of a namespace never have a form in common.
public struct NameForms: Hashable, Sendable {
    /// The normalised value, under which its claim is stored.
    public var value: [UInt8]
    /// The forms of the step `lookalike` that differ from it.
    public var lookalikes: [[UInt8]]

    public init(value: [UInt8], lookalikes: [[UInt8]]) { (self.value, self.lookalikes) = (value, lookalikes) }

    public var all: [[UInt8]] { [value] + lookalikes }

    /// Far more than a name needs, unless thousands of words differ from it only in letters such as `i` and `l`.
    private static let searchStepsMax = 4_096

    /// The further forms under which words may be stored that look like this value in some spelling. Nil if there are too many.
    ///
    /// - Parameter hasPrefix: whether the form of any word begins with these bytes.
    func formsOfWords(where hasPrefix: ([UInt8]) -> Bool) -> [[UInt8]]? {
        var found: [[UInt8]] = []
        for form in all {
            guard let forms = UnicodeText(utf8: form)?.formsOfWords(stepsMax: Self.searchStepsMax, where: hasPrefix)
            else { return nil }
            found += forms.filter { !all.contains($0) }
        }
        return found
    }
}

/// The steps `unicode` and `lookalike`.
extension NamingPolicy {
    /// Why the policy cannot be stored, as a sentence; nil if it can.
    public var problem: String? {
        if steps.contains(.lookalike), !steps.contains(.unicode) {
            return "the step lookalike requires the step unicode"
        }
        guard reservedForms.count <= UniqueLimits.reservedFormsBytesMax else {
            return "the normalized reserved words can have \(UniqueLimits.reservedFormsBytesMax) bytes together"
        }
        return AllowedCharacters.problem(of: allowed, hasScripts: steps.contains(.unicode))
    }

    func folded(_ value: [UInt8]) throws(Failure) -> [UInt8] {
        guard unicodeVersion.elementsEqual(UnicodeText.version.utf8) else {
            throw Failure(reason: "cannot be compared: this release lacks the namespace's version of Unicode")
        }
        // Sorting marks takes quadratic time.
        guard value.count <= UniqueLimits.valueBytesMax else {
            throw Failure(reason: "has more than \(UniqueLimits.valueBytesMax) bytes")
        }
        // Programs put U+FFFD in place of bytes that they cannot decode.
        guard let text = UnicodeText(utf8: value), text.first(where: { $0 == 0xFFFD }) == nil else {
            throw Failure(reason: "is not valid UTF-8")
        }
        // Before folding, which drops some of them.
        if let point = text.firstUnassigned {
            throw Failure(reason: "has \(Self.notation(point)), which Unicode \(UnicodeText.version) has not assigned")
        }
        let folded = text.folded.trimmed
        if let point = folded.firstControl {
            throw Failure(reason: "has the control character \(Self.notation(point))")
        }
        guard !folded.isEmpty else { throw Failure(reason: "has only white space and invisible characters") }
        let bytes = folded.utf8
        guard bytes.count <= UniqueLimits.valueBytesMax else {
            throw Failure(reason: "has more than \(UniqueLimits.valueBytesMax) bytes when it is normalized")
        }
        return bytes
    }

    /// A name is shown as it was typed, so both skeletons count: `PayPaI` folds to `paypai`, and looks like `PayPal`.
    /// One form for both would also make `mail` and `mall` equal.
    func lookalikes(of typed: [UInt8], _ normalised: [UInt8]) -> [[UInt8]] {
        guard steps.contains(.lookalike) else { return [] }
        var forms: [[UInt8]] = []
        func add(_ bytes: [UInt8]) {
            guard let form = UnicodeText(utf8: bytes)?.lookalike.utf8, form != normalised, !forms.contains(form) else {
                return
            }
            if !form.isEmpty { forms.append(form) }
        }
        add(normalised)
        // In ASCII, only the capital I has a different confusable prototype than its small letter.
        let mayDiffer = steps.contains(.email) || typed.contains { $0 >= 0x80 || $0 == UInt8(ascii: "I") }
        if mayDiffer, typed != normalised { add(withoutIgnoredParts(typed)) }
        return forms
    }

    /// An email address as it was typed, without the tag and the dots that do not count.
    private func withoutIgnoredParts(_ typed: [UInt8]) -> [UInt8] {
        guard steps.contains(.email), let at = typed.firstIndex(of: UInt8(ascii: "@")) else { return typed }
        return mailbox(typed[..<at]) + typed[at...]
    }

    func checkScripts(of value: [UInt8]) throws(Failure) {
        guard steps.contains(.lookalike), value.contains(where: { $0 >= 0x80 }),
            let scripts = UnicodeText(utf8: value)?.mixedScripts, !scripts.isEmpty
        else {
            return
        }
        throw Failure(reason: "mixes the scripts \(scripts.joined(separator: " and "))")
    }

    /// Whether a value with these forms would collide with a claim of the word in any spelling. Reserved words and
    /// blocks are matched in this way.
    func isWord(_ word: [UInt8], like forms: NameForms) -> Bool {
        guard let own = try? self.forms(of: word) else { return false }
        if own.all.contains(where: forms.all.contains) { return true }
        guard steps.contains(.lookalike), let folded = UnicodeText(utf8: own.value) else { return false }
        return forms.all.contains { UnicodeText(utf8: $0).map(folded.hasSpelling) == true }
    }

    /// Rejects what would be displayed as another name, or as nothing, although the forms differ.
    func checkDisplay(of written: [UInt8], _ value: [UInt8]) throws(Failure) {
        guard steps.contains(.unicode), written.contains(where: { $0 >= 0x80 || $0 == 0x20 }),
            let text = UnicodeText(utf8: written), let folded = UnicodeText(utf8: value)
        else { return }
        func reject(_ point: UInt32?, _ because: String) throws(Failure) {
            if let point { throw Failure(reason: "has \(Self.notation(point)), \(because)") }
        }
        try reject(text.firstDirectionControl, "which changes the direction of the text")
        try reject(text.firstBlank, "which is displayed as nothing")
        guard steps.contains(.lookalike) else { return }
        try reject(text.firstPrivate, "which is for private use and can look like anything")
        try reject(text.trimmed.firstHiddenMark, "a mark that cannot be seen in this place")
        if folded.hasRepeatedSpace { throw Failure(reason: "has several spaces in a row") }
        if folded.hasAmbiguousDirection { throw Failure(reason: "can be read from left to right as another name") }
    }

    /// All forms of the reserved words. A word that the policy rejects has none, because no client can claim it anyway.
    var formsOfReservedValues: [UInt8] {
        var all: [[UInt8]] = []
        for word in reserved.split(separator: UInt8(ascii: "\n")) {
            // `ADMlN` looks like `ADMIN`.
            let upper = word.map { (UInt8(ascii: "a")...UInt8(ascii: "z")).contains($0) ? $0 - 0x20 : $0 }
            let first = all.count
            for spelling in [Array(word), upper, Array(upper.prefix(1)) + Array(word.dropFirst())] {
                for form in (try? forms(of: spelling))?.all ?? [] where !all[first...].contains(form) {
                    all.append(form)
                }
            }
        }
        return Array(all.joined(separator: [UInt8(ascii: "\n")]))
    }

    /// For example `U+200B`.
    static func notation(_ point: UInt32) -> String {
        let digits = String(point, radix: 16, uppercase: true)
        return "U+" + String(repeating: "0", count: max(0, 4 - digits.count)) + digits
    }
}
