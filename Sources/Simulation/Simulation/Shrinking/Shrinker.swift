/// Reduces a failing run to the smallest one that fails in the same way: with fewer faults, an earlier end, shorter faults and fewer clients.
///
/// The number of attempts is limited, because each is a whole run.
public struct Shrinker {
    /// Maximum number of faults in a schedule that counts as small.
    public static let faultsMax = 20
    private static let roundsMax = 4
    private static let divisors: [UInt64] = [64, 16, 4, 2]

    /// The smallest failing run so far, and its violation.
    public private(set) var cut: Cut
    public private(set) var violation: Violation
    public private(set) var attempts = 0
    private let attemptsMax: Int
    private let attempt: (Cut) -> Violation?

    /// Starts with the whole run. Nil if it does not fail.
    ///
    /// - Parameter attempt: executes a run and returns its first violation.
    public init?(_ options: RunOptions, attemptsMax: Int = 1_000, attempt: @escaping (Cut) -> Violation?) {
        guard let violation = attempt(Cut()) else { return nil }
        self.violation = violation
        self.attemptsMax = attemptsMax
        self.attempt = attempt
        cut = options.everything
    }

    /// Shrinks the run until no attempt fails any more, or the limit of attempts is reached.
    public mutating func shrink() {
        for _ in 0..<Self.roundsMax {
            let before = cut
            endEarlier()
            dropFaults()
            shortenFaults()
            dropClients()
            dropWatchers()
            dropHolders()
            if cut == before || attempts >= attemptsMax { return }
        }
    }

    /// Only removes and shortens faults.
    package mutating func shrinkFaults() {
        dropFaults()
        shortenFaults()
    }

    /// Keeps the smaller cut if it still violates the same invariant.
    private mutating func take(_ smaller: Cut) -> Bool {
        guard attempts < attemptsMax else { return false }
        attempts += 1
        guard let found = attempt(smaller), found.invariant == violation.invariant else { return false }
        cut = smaller
        violation = found
        return true
    }

    /// Events after the violation are not needed. The liveness phase may also show the violation earlier.
    private mutating func endEarlier() {
        guard let end = cut.milliseconds else { return }
        var candidates = [end / 8, end / 4, end / 2, end * 3 / 4]
        let seen = violation.nanoseconds / 1_000_000
        if seen > 0, seen < end { candidates.append(seen + 1) }
        for candidate in candidates.sorted() where candidate < end {
            var smaller = cut
            smaller.milliseconds = candidate
            if take(smaller) { return }
        }
    }

    private mutating func dropFaults() {
        guard let faults = cut.faults else { return }
        var base = cut
        var copy = self
        _ = DeltaDebugging.minimize(faults) { part in
            base.faults = part
            return copy.take(base)
        }
        self = copy
    }

    private mutating func shortenFaults() {
        for place in (cut.faults ?? []).indices {
            for divisor in Self.divisors {
                var smaller = cut
                smaller.faults?[place].divisor *= divisor
                guard smaller.faults?[place].divisor ?? 0 <= 1 << 20 else { continue }
                if take(smaller) { break }
            }
        }
    }

    private mutating func dropClients() {
        guard let clients = cut.clients, clients > 1 else { return }
        for count in 1..<clients {
            var smaller = cut
            smaller.clients = count
            if take(smaller) { return }
        }
    }

    private mutating func dropWatchers() {
        guard let watchers = cut.watchers, watchers > 0 else { return }
        for count in 0..<watchers {
            var smaller = cut
            smaller.watchers = count
            if take(smaller) { return }
        }
    }

    private mutating func dropHolders() {
        guard let holders = cut.holders, holders > 0 else { return }
        for count in 0..<holders {
            var smaller = cut
            smaller.holders = count
            if take(smaller) { return }
        }
    }
}

/// Zeller and Hildebrandt's ddmin (2002): reduces a failing list to a part that still fails, and from which no single element can be removed.
enum DeltaDebugging {
    /// - Parameter fails: whether a part, in its order, still fails. The whole list is assumed to fail.
    static func minimize<Element>(_ whole: [Element], fails: ([Element]) -> Bool) -> [Element] {
        guard !whole.isEmpty else { return [] }
        if fails([]) { return [] }
        var kept = whole
        var parts = 2
        while kept.count > 1 {
            let size = (kept.count + parts - 1) / parts
            var smaller: [Element]?
            for start in stride(from: 0, to: kept.count, by: size) {
                let rest = Array(kept[..<start] + kept[min(start + size, kept.count)...])
                if fails(rest) {
                    smaller = rest
                    break
                }
            }
            if let smaller {
                kept = smaller
                parts = max(2, parts - 1)
            } else if size == 1 {
                break
            } else {
                parts = min(kept.count, 2 * parts)
            }
        }
        return kept
    }
}
