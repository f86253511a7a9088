/// Suggests a name for a mistyped one.
public enum Suggestion {
    /// A text such as `: did you mean watch?`, or an empty one if no candidate is similar.
    public static func text(for word: String, among candidates: [String]) -> String {
        nearest(to: word, among: candidates).map { ": did you mean \($0)?" } ?? ""
    }

    private static let wordBytesMax = 256

    /// The candidate with the smallest edit distance, if that is small enough for a word of this length.
    public static func nearest(to word: String, among candidates: [String]) -> String? {
        // A longer word is not a mistyped name, and computing its distance could take seconds.
        guard word.utf8.count <= wordBytesMax else { return nil }
        let best = candidates.map { (name: $0, errors: distance(word, $0)) }.min { $0.errors < $1.errors }
        if let best, best.errors <= max(1, word.count / 3) { return best.name }
        // A prefix of a name counts as similar.
        let begun = candidates.filter { word.count > 1 && $0.hasPrefix(word) }
        return begun.count == 1 ? begun[0] : nil
    }

    /// The edit distance: inserted, missing, wrong and swapped letters (Damerau–Levenshtein distance, adjacent letters swapped once).
    public static func distance(_ one: String, _ other: String) -> Int {
        let (a, b) = (Array(one), Array(other))
        var beforeLast: [Int] = []
        var last = Array(0...b.count)
        for i in a.indices {
            var row = [i + 1]
            for j in b.indices {
                var least = min(last[j] + (a[i] == b[j] ? 0 : 1), last[j + 1] + 1, row[j] + 1)
                if i > 0, j > 0, a[i] == b[j - 1], a[i - 1] == b[j] { least = min(least, beforeLast[j - 1] + 1) }
                row.append(least)
            }
            (beforeLast, last) = (last, row)
        }
        return last[b.count]
    }
}
