internal import Determinism

/// Generates the requests of a client of the workload `register`: the member, the key and the operation. The same seed gives the same requests.
///
/// There are few registers, so that clients conflict. A compare-and-set expects the value that its client has last seen, which is often correct and
/// often not.
public struct RegisterWorkload: Sendable {
    public static let keyCount = 8
    /// The prefix of all keys.
    public static let keyPrefix = "r"

    /// The next request, and the member that receives it (numbered from 1).
    public struct Step: Hashable, Sendable {
        public var member: Int
        public var request: RegisterRequest
    }

    private let client: Int
    private let memberCount: Int
    private let home: Int?
    private var chance: SplitMix64
    private var valuesWritten = 0
    private var seen = [Int64](repeating: 0, count: keyCount)

    /// - Parameters:
    ///   - client: the client's number, from 1.
    ///   - staysAtHome: whether the client uses only one member. If all clients changed members, one slow member would soon delay all of them, and
    ///     the others would
    ///     receive no requests.
    public init(seed: UInt64, client: Int, memberCount: Int, staysAtHome: Bool = false) {
        self.client = client
        self.memberCount = memberCount
        home = staysAtHome ? (client - 1) % memberCount + 1 : nil
        // Each client gets its own number from the run's generator, so that the sequences of neighbours are unrelated.
        var seeds = SplitMix64(seed: seed &+ UInt64(truncatingIfNeeded: client) &* 0xD1B5_4A32_D192_ED03)
        chance = SplitMix64(seed: seeds.next())
    }

    public mutating func next() -> Step {
        let drawn = Int.random(in: 1...memberCount, using: &chance)
        let member = home ?? drawn
        let key = Int.random(in: 0..<Self.keyCount, using: &chance)
        let name = "\(Self.keyPrefix)\(key)"
        switch Int.random(in: 0..<100, using: &chance) {
        case ..<40: return Step(member: member, request: .put(key: name, value: nextValue()))
        case ..<65:
            return Step(
                member: member, request: .compareAndSet(key: name, expected: seen[key], value: nextValue()))
        default: return Step(member: member, request: .get(key: name))
        }
    }

    /// Records the outcome, so that the next compare-and-set of this key expects the right revision.
    public mutating func learn(_ request: RegisterRequest, _ outcome: Outcome) {
        guard let key = Int(request.key.dropFirst(Self.keyPrefix.count)), seen.indices.contains(key) else { return }
        switch outcome {
        case .written(let revision): seen[key] = revision
        case .rejected(let reading, _), .read(let reading, _): seen[key] = reading?.modRevision ?? 0
        case .failed, .unknown: break
        }
    }

    private mutating func nextValue() -> String {
        valuesWritten += 1
        return "c\(client)-\(valuesWritten)"
    }
}
