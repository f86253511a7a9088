internal import Bytes

/// Numbers a client's writes, so that the cluster executes a retried write only once.
///
/// The cluster caches the result of each write. With each new write the client acknowledges all numbers below the lowest one whose outcome
/// it does not know, and the cluster drops those results. If more results are cached than the cluster's limit, it drops the lowest numbers and
/// would reject retries of them. This type therefore never lets the open numbers span more than the limit.
public struct RequestSequence: Sendable {
    /// The client's ID, issued by the cluster.
    public let client: UInt64
    /// The maximum distance between numbers with an open outcome.
    public let spanMax: UInt64
    private var last: UInt64 = 0
    /// The state of each number from the lowest one with an open outcome up to `last`.
    private var numbers: ArraySlice<State> = []

    private enum State { case wanted, abandoned, settled }

    public init(client: UInt64, kept: UInt64) {
        self.client = client
        spanMax = max(kept, 2) - 1
    }

    /// Returns a number for a write and the matching value of `holdfast-request-id`; nil while the open numbers span too much.
    public mutating func next() -> (number: UInt64, id: String)? {
        // Drops abandoned writes. Until now their outcome could still be requested.
        while UInt64(numbers.count) >= spanMax {
            guard numbers.first != .wanted else { return nil }
            settle(last + 1 - UInt64(numbers.count))
        }
        last += 1
        numbers.append(.wanted)
        invariant(numbers.count <= spanMax, "the cluster keeps the results of all open writes")
        invariant(numbers.first != .settled, "a known outcome is acknowledged")
        let acknowledged = last - UInt64(numbers.count)
        return (last, "c/\(client)/\(last)" + (acknowledged > 0 ? "/\(acknowledged)" : ""))
    }

    /// Whether the outcomes of all writes are known.
    public var isSettled: Bool { numbers.isEmpty }

    /// Records that the write's outcome is known.
    public mutating func settle(_ number: UInt64) {
        if let place = place(of: number) { numbers[place] = .settled }
        while numbers.first == .settled { numbers.removeFirst() }
    }

    /// Records that no caller waits for the write any more. Its outcome stays open and can be requested until later numbers need the space.
    public mutating func giveUp(_ number: UInt64) {
        if let place = place(of: number), numbers[place] == .wanted { numbers[place] = .abandoned }
    }

    private func place(of number: UInt64) -> Int? {
        number <= last && last - number < UInt64(numbers.count) ? numbers.endIndex - 1 - Int(last - number) : nil
    }
}
