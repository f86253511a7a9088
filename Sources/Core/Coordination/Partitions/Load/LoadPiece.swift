/// A partition, or a part into which a plan may split it.
struct LoadPiece {
    var partition: Int
    var range: PartitionRange
    /// Its part of all keys of the group.
    var share: Double
    var load: Double
    /// The reported keys with their loads, in the order of their positions.
    var keys: [KeyLoad] = []
    /// The member that has it, or gets it by the plan.
    var worker: Int
    var isMovable = true
    /// How often it was split in this round.
    var depth = 0
    /// Whether it becomes a partition even if its neighbour has the same owner.
    var staysApart = false

    /// The load of the keys that were not reported.
    var rest: Double { max(0, keys.reduce(load) { $0 - $1.load }) }

    /// Unknown keys that still share so small a part of an initial partition count as one.
    private static let fractionMin = 0x1p-15

    /// The key with at least half of the load.
    var hotKey: KeyLoad? { keys.first { 2 * $0.load >= load } }

    func isDivisible(isHashed: Bool) -> Bool {
        if let hotKey { return !Self.cuts(around: hotKey.position, in: range, isHashed: isHashed).isEmpty }
        return keys.count > 1 || isHashed && range.fraction > Self.fractionMin
    }

    /// Two parts with about half of the load each; or the hot key, and what lies before and after it.
    func halves(isHashed: Bool) -> [LoadPiece] {
        if let hotKey { return parts(at: Self.cuts(around: hotKey.position, in: range, isHashed: isHashed), isHashed) }
        return parts(at: [isHashed ? PartitionRange.position(medianHash) : medianKey], isHashed)
    }

    /// Parts with equal numbers of hashes.
    func evenParts(_ count: UInt64) -> [LoadPiece] {
        let hashes = range.hashes
        let step = (hashes.upperBound - hashes.lowerBound) / count
        return parts(
            at: step == 0 ? [] : (1..<count).map { PartitionRange.position(hashes.lowerBound + $0 * step) }, true)
    }

    private static func cuts(around position: [UInt8], in range: PartitionRange, isHashed: Bool) -> [[UInt8]] {
        let next = isHashed ? PartitionRange.position(PartitionRange.hash(position) &+ 1) : position + [0]
        let first = isHashed ? PartitionRange.position(range.hashes.lowerBound) : range.start
        return [position, next].filter { first.lexicographicallyPrecedes($0) && range.contains($0) }
    }

    /// Hashing spreads the keys that were not reported evenly.
    private var medianHash: UInt64 {
        let (hashes, rest) = (range.hashes, rest)
        let width = Double(hashes.upperBound - hashes.lowerBound)
        func clamped(_ hash: UInt64) -> UInt64 { min(max(hash, hashes.lowerBound + 1), hashes.upperBound) }
        var below = 0.0
        for key in keys {
            let hash = PartitionRange.hash(key.position)
            let before = below + rest * Double(hash - hashes.lowerBound) / width
            guard before < load / 2 else { break }
            if before + key.load >= load / 2 {
                return clamped(before + key.load / 2 >= load / 2 || hash == .max ? hash : hash + 1)
            }
            below += key.load
        }
        let fraction = rest > 0 ? min(max((load / 2 - below) / rest, 0), 0.999) : 0.5
        return clamped(hashes.lowerBound + UInt64(fraction * width))
    }

    /// The reported keys are a sample of all.
    private var medianKey: [UInt8] {
        let total = keys.reduce(0) { $0 + $1.load }
        var (below, place) = (keys[0].load, 1)
        while place < keys.count - 1, below + keys[place].load / 2 < total / 2 {
            below += keys[place].load
            place += 1
        }
        return keys[place].position
    }

    private func parts(at cuts: [[UInt8]], _ isHashed: Bool) -> [LoadPiece] {
        var parts = zip([range.start] + cuts, cuts + [range.end]).map { start, end in
            var part = self
            (part.range.start, part.range.end, part.depth) = (start, end, depth + 1)
            part.keys = keys.filter { part.range.contains($0.position) }
            part.load = part.keys.reduce(0) { $0 + $1.load }
            return part
        }
        // Without hashes the other keys are assumed to lie where the reported ones do.
        let weights = parts.map { part in
            isHashed
                ? part.range.fraction : part.range.end == part.range.start + [0] ? 0 : part.load + load / 100
        }
        let (total, rest) = (weights.reduce(0, +), rest)
        for place in parts.indices where total > 0 {
            parts[place].load += rest * weights[place] / total
            parts[place].share = isHashed ? share * weights[place] / total : share / Double(parts.count)
        }
        return parts
    }
}
