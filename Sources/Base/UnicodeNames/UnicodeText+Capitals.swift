internal import CUnicode

/// Compares a look-alike form with a word in every mix of capital and small letters. `lnstagram` looks like `Instagram`.
extension UnicodeText {
    /// The caseless skeletons of a letter whose capital looks like something else than the letter.
    private struct Letter {
        var small: [UInt32]
        var capital: [UInt32]
    }

    /// Whether some spelling of this folded word has that look-alike form.
    public func hasSpelling(like form: Self) -> Bool {
        let wanted = form.lengthened
        var places: Set = [0]
        for point in decomposed.points where !places.isEmpty {
            let ways = Self.letters[point].map { [$0.small, $0.capital] } ?? [Self([point]).caselessSkeleton.points]
            places = Set(
                places.flatMap { place in ways.filter { wanted[place...].starts(with: $0) }.map { place + $0.count } })
        }
        return places.contains(wanted.count)
    }

    /// For a look-alike form: the forms of the words for which ``hasSpelling(like:)`` may be true, as UTF-8.
    /// Nil if the search needs more than `stepsMax` steps.
    ///
    /// - Parameter hasPrefix: whether the form of any word begins with these bytes. It limits the search.
    public func formsOfWords(stepsMax: Int, where hasPrefix: ([UInt8]) -> Bool) -> [[UInt8]]? {
        let points = lengthened
        var (open, found, steps) = ([(done: [UInt32](), place: 0)], [[UInt8]](), 0)
        while let (done, place) = open.popLast() {
            steps += 1
            guard steps <= stepsMax else { return nil }
            guard place < points.count else {
                found.append(Self(done).shortened.utf8)
                continue
            }
            let same = Letter(small: [points[place]], capital: [points[place]])
            for letter in [same] + (Self.lettersByCapital[points[place]] ?? [])
            where points[place...].starts(with: letter.capital) {
                let next = (done: done + letter.small, place: place + letter.capital.count)
                if hasPrefix(Self(next.done).beginning(before: points[next.place...].first)) { open.append(next) }
            }
        }
        return found
    }

    /// The reverse of ``shortened``.
    private var lengthened: [UInt32] { decomposed.points.flatMap { $0 == 0x6D ? [0x72, 0x6E] : [$0] } }

    /// The part of ``shortened`` that stays the same if the skeleton goes on.
    private func beginning(before next: UInt32?) -> [UInt8] {
        var points = shortened.points
        guard let next else { return Self(points).utf8 }
        if next.has(CUNICODE_COMBINES) || next.properties.combining_class != 0 || points.last == 0x72 {
            while let last = points.popLast(), last.properties.combining_class != 0 {}
        }
        return Self(points).utf8
    }

    /// The letters whose capital has another skeleton, by their folded code points. The tables have the pairs, and the
    /// standard library only tells capitals from other variants, such as the long s. Unicode never changes that for
    /// assigned characters.
    private static let letters: [UInt32: Letter] = {
        var letters: [UInt32: Letter] = [:]
        for point in UInt32(0)..<0x20000 where point.properties.nfkc_casefold != 0 {
            let folded = Self([point]).folded.points
            guard folded.count == 1, point.properties.decomposition == 0,
                Unicode.Scalar(folded[0])?.properties.uppercaseMapping.unicodeScalars.map(\.value) == [point]
            else { continue }
            let letter = Letter(
                small: Self(folded).caselessSkeleton.points, capital: Self([point]).caselessSkeleton.points)
            if letter.small != letter.capital, !letter.capital.isEmpty { letters[folded[0]] = letter }
        }
        return letters
    }()

    private static let lettersByCapital: [UInt32: [Letter]] = {
        var groups: [UInt32: [Letter]] = [:]
        for (_, letter) in letters.sorted(by: { $0.key < $1.key })
        where groups[letter.capital[0]]?.contains(where: { $0.small == letter.small && $0.capital == letter.capital })
            != true
        {
            groups[letter.capital[0], default: []].append(letter)
        }
        return groups
    }()
}
