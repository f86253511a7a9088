/// A partition, or a part into which a plan may split it.
///
/// Only its hottest keys are reported. The load of the others is taken to be spread evenly: over its hashes, or by a ``KeyScale``.
/// The functions get no scale in a group without boundaries.
struct LoadPiece {
    var partition: Int
    var range: PartitionRange
    /// Its part of all keys of the group.
    var share: Double
    var load: Double
    /// The reported keys with their loads, in the order of their positions.
    var keys: [KeyLoad] = []
    /// The worker that has it, or gets it by the plan.
    var worker: Int
    var isMovable = true
    /// Whether its load is a guess, which the next reports have to replace.
    var isGuess = false
    /// How often it was split in this round.
    var depth = 0
    /// Whether it becomes a partition even if its neighbour has the same owner.
    var staysApart = false

    /// The load of the keys that were not reported.
    var rest: Double { max(0, keys.reduce(load) { $0 - $1.load }) }

    /// Unknown keys that still share so small a part of an initial partition count as one.
    private static let fractionMin = 0x1p-15
    /// Reported keys within this part of a range show that its load is not spread evenly.
    private static let clusterWidth = 0.25
    /// Within this part, most of the range may have no keys at all.
    private static let pointWidth = 0x1p-12
    /// The most cuts on each side of such keys.
    private static let prefixCutsMax = 8

    /// The key with at least half of the load.
    var hotKey: KeyLoad? { keys.first { 2 * $0.load >= load } }

    func isDivisible(_ scale: KeyScale?) -> Bool {
        if hotKey == nil, scale == nil { return keys.count > 1 || range.fraction > Self.fractionMin }
        return !cuts(scale).isEmpty
    }

    /// Whether the reported keys of a range give no reason to think that its load is spread evenly.
    func isSkewed(_ scale: KeyScale) -> Bool {
        return widthOfKeys(span(scale)) < Self.clusterWidth
    }

    /// Two parts with about half of the load each; or the hot key, and what lies before and after it.
    func halves(_ scale: KeyScale?) -> [LoadPiece] { parts(at: cuts(scale), scale) }

    /// Parts of equal width. If the reported keys of a range have a long prefix in common, it is also cut around each shorter one.
    func evenParts(_ count: Int, _ scale: KeyScale?) -> [LoadPiece] {
        guard let span = scale.map(span) else {
            let hashes = range.hashes
            let step = (hashes.upperBound - hashes.lowerBound) / UInt64(count)
            let cuts = (1..<count).map { PartitionRange.position(hashes.lowerBound + UInt64($0) * step) }
            return parts(at: step == 0 ? [] : cuts, nil)
        }
        var cuts = (1..<count).map { span.key(at: Double($0) / Double(count)) }
        if let first = keys.first?.position, let last = keys.last?.position, widthOfKeys(span) < Self.pointWidth {
            let prefixes = Array(zip(first, last)).prefix { $0 == $1 }.indices.map { Array(first[...$0]) }
            cuts += inner(prefixes, scale).suffix(Self.prefixCutsMax)
            cuts += inner(prefixes.map { $0 + [.max] }, scale).prefix(Self.prefixCutsMax)
        }
        return parts(at: inner(cuts, scale).isEmpty ? self.cuts(scale) : inner(cuts, scale), scale)
    }

    private func span(_ scale: KeyScale) -> KeyScale.Span { scale.span(of: range, lastKey: keys.last?.position) }

    private func widthOfKeys(_ span: KeyScale.Span) -> Double {
        guard let first = keys.first, let last = keys.last else { return 0 }
        return span.fraction(of: last.position) - span.fraction(of: first.position)
    }

    /// The cuts that lie strictly inside the range, in order.
    private func inner(_ cuts: [[UInt8]], _ scale: KeyScale?) -> [[UInt8]] {
        let range = scale?.bounded(range) ?? range
        return Set(cuts).filter { range.start.lexicographicallyPrecedes($0) && range.contains($0) }
            .sorted { $0.lexicographicallyPrecedes($1) }
    }

    private func cuts(_ scale: KeyScale?) -> [[UInt8]] {
        guard let scale else {
            guard let hash = hotKey.map({ PartitionRange.hash($0.position) }) else {
                return [PartitionRange.position(medianHash)]
            }
            return inner([hash, hash &+ 1].filter { $0 > 0 }.map(PartitionRange.position), nil)
        }
        if let hotKey { return inner([hotKey.position, hotKey.position + [0]], scale) }
        let span = span(scale)
        var median = median(by: span.fraction, span.key) { $0 + [0] }
        if inner([median], scale).isEmpty, keys.count > 1 { median = keys[keys.count / 2].position }
        return inner([median], scale)
    }

    /// The position before which half of the load lies.
    ///
    /// - Parameters:
    ///   - fraction: the part of the range that precedes a position; `position` is its reverse.
    ///   - next: the position that follows one.
    private func median(by fraction: ([UInt8]) -> Double, _ position: (Double) -> [UInt8], next: ([UInt8]) -> [UInt8])
        -> [UInt8]
    {
        let rest = rest
        var below = 0.0
        for key in keys {
            let before = below + rest * fraction(key.position)
            guard before < load / 2 else { break }
            if before + key.load >= load / 2 {
                return before + key.load / 2 >= load / 2 ? key.position : next(key.position)
            }
            below += key.load
        }
        return position(rest > 0 ? min(max((load / 2 - below) / rest, 0), 0.999) : 0.5)
    }

    private var medianHash: UInt64 {
        let hashes = range.hashes
        let width = Double(hashes.upperBound - hashes.lowerBound)
        let median = median(
            by: { Double(PartitionRange.hash($0) - hashes.lowerBound) / width },
            { PartitionRange.position(hashes.lowerBound + UInt64($0 * width)) },
            next: { PartitionRange.position(min(PartitionRange.hash($0), .max - 1) + 1) })
        return min(max(PartitionRange.hash(median), hashes.lowerBound + 1), hashes.upperBound)
    }

    private func parts(at cuts: [[UInt8]], _ scale: KeyScale?) -> [LoadPiece] {
        var parts = zip([range.start] + cuts, cuts + [range.end]).map { start, end in
            var part = self
            (part.range.start, part.range.end, part.depth) = (start, end, depth + 1)
            part.keys = keys.filter { part.range.contains($0.position) }
            part.load = part.keys.reduce(0) { $0 + $1.load }
            return part
        }
        guard let span = scale.map(span) else {
            let (total, rest) = (parts.reduce(0) { $0 + $1.range.fraction }, rest)
            for place in parts.indices {
                let fraction = parts[place].range.fraction / total
                (parts[place].load, parts[place].share) = (parts[place].load + rest * fraction, share * fraction)
            }
            return parts
        }
        let edges = [0] + cuts.map(span.fraction) + [1]
        let widths = zip(edges, edges.dropFirst()).map { $1 - $0 }
        // Each reported key takes up the place of one key, which is at most the distance between two of them.
        let places = keys.map { span.fraction(of: $0.position) }
        let pitch = zip(places, places.dropFirst()).map { $1 - $0 }.min() ?? 0
        let weights = zip(parts, widths).map { part, width in
            part.range.end == part.range.start + [0] ? 0 : max(width - pitch * Double(part.keys.count), Self.pointWidth)
        }
        let (total, rest) = (weights.reduce(0, +), rest)
        // No other key is hotter than a reported one, which gives a lower bound for the number of keys.
        let count = Double(keys.count) + (keys.map(\.load).min().map { $0 > 0 ? rest / $0 : 0 } ?? 0)
        for place in parts.indices {
            if total > 0 { parts[place].load += rest * weights[place] / total }
            parts[place].share =
                share * max(widths[place], Double(parts[place].keys.count) / max(count, 1), Self.pointWidth)
        }
        return parts
    }
}
