internal import Determinism

/// Generates the writes of the workload `mirror`, like a Kubernetes controller: it creates missing objects, and changes or deletes an object only if
/// it is still the version that the writer has seen.
public struct MirrorGenerator: Sendable {
    public static let keyPrefix = "o/"
    /// The key that is created last. A copy that contains it is complete.
    public static let endKey = "o/end"
    /// The number of concurrent steps of each writer.
    public static let placesPerClient = 4
    private static let objectCount = 40
    private static let groupSize = 10
    /// The suffix of the values of objects that are attached to a lease.
    private static let leaseMark = "-leased"

    public enum Step: Hashable, Sendable {
        /// `leaseSeconds` is the TTL of the object's lease; nil for no lease.
        case create(key: String, value: String, leaseSeconds: Int?)
        case change(key: String, value: String, since: Int64)
        case delete(key: String, since: Int64)
    }

    private let name: String
    /// The object of each group that this writer mostly uses, so that writers conflict only sometimes.
    private let favourite: Int
    private var chance: SplitMix64
    private var written = 0
    /// The revisions of existing objects, as far as this writer knows.
    private var seen: [String: Int64] = [:]
    /// The key of the last conflict. The writer tries it again.
    private var surprise: String?

    /// - Parameter place: the number of the concurrent step within its client, from 1.
    public init(seed: UInt64, client: Int, place: Int) {
        let number = client * Self.placesPerClient + place
        name = "c\(client).\(place)"
        favourite = number % Self.groupSize
        var seeds = SplitMix64(seed: seed &+ UInt64(truncatingIfNeeded: number) &* 0xBF58_476D_1CE4_E5B9)
        chance = SplitMix64(seed: seeds.next())
    }

    /// Every second client maintains a copy; the others write.
    public static func isInformer(_ client: Int) -> Bool { client.isMultiple(of: 2) }

    public mutating func next() -> Step {
        let drawn = Int.random(in: 0..<Self.objectCount, using: &chance)
        let isOwn = Int.random(in: 0..<4, using: &chance) > 0
        let number = isOwn ? drawn - drawn % Self.groupSize + favourite : drawn
        let key = surprise.take() ?? "\(Self.keyPrefix)\(number)"
        let choice = Int.random(in: 0..<4, using: &chance)
        guard let revision = seen[key] else {
            let seconds = choice == 0 ? Int.random(in: 1...3, using: &chance) : nil
            return .create(key: key, value: value(isLeased: seconds != nil), leaseSeconds: seconds)
        }
        guard choice > 0 else { return .delete(key: key, since: revision) }
        return .change(key: key, value: value(isLeased: false), since: revision)
    }

    /// Records the revision of an object; nil if it does not exist.
    ///
    /// - Parameter isSurprise: whether a step failed because the object had changed.
    public mutating func learn(_ key: String, _ revision: Int64?, isSurprise: Bool = false) {
        seen[key] = revision
        if isSurprise { surprise = key }
    }

    private mutating func value(isLeased: Bool) -> String {
        written += 1
        return "\(name)-\(written)\(isLeased ? Self.leaseMark : "")"
    }

    static func isLeased(_ value: String) -> Bool { value.hasSuffix(leaseMark) }
}
