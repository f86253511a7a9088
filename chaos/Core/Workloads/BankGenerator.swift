internal import Determinism

/// Generates the transfers of the workload `bank`.
public struct BankGenerator: Sendable {
    public static let keyPrefix = "account"
    /// In the order of their numbers.
    public static let accounts = (0..<10).map { "\(keyPrefix)\($0)" }
    public static let firstBalance = 100
    public static let total = firstBalance * accounts.count

    public struct Transfer: Hashable, Sendable {
        public var from: String
        public var to: String
        public var amount: Int
    }

    private var chance: SplitMix64

    public init(seed: UInt64, client: Int) {
        var seeds = SplitMix64(seed: seed &+ UInt64(truncatingIfNeeded: client) &* 0x9E6C_63D0_976A_F5A5)
        chance = SplitMix64(seed: seeds.next())
    }

    /// Returns nil when the client should read all accounts instead.
    public mutating func next() -> Transfer? {
        let pair = Self.accounts.shuffled(using: &chance).prefix(2)
        let amount = Int.random(in: 1...20, using: &chance)
        guard Int.random(in: 0..<4, using: &chance) > 0, let from = pair.first, let to = pair.last else { return nil }
        return Transfer(from: from, to: to, amount: amount)
    }

    /// Returns the stored form of a balance. It contains the client that wrote it and a number, so that all writes are different.
    public static func value(_ balance: Int, by client: Int, _ number: Int) -> String {
        "\(balance) c\(client)-\(number)"
    }

    public static func balance(_ value: String) -> Int? { value.split(separator: " ").first.flatMap { Int($0) } }
}
