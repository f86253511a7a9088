internal import Determinism

/// Generates the transactions of a client of the workload `append`. The same seed gives the same transactions.
///
/// There are few lists, so that transactions conflict. A full list is replaced by a new one, because each append writes the whole list again.
public struct ListGenerator: Sendable {
    public static let keyPrefix = "a"
    /// The number of lists in use at the same time.
    private static let placeCount = 6
    /// The length of a full list. Transactions that are in progress may still append to it.
    static let numbersMax = 60

    /// A transaction to run.
    public struct Step: Hashable, Sendable {
        /// The lists to read, sorted by name. They include those to append to.
        public var lists: [String]
        public var appendings: [ListTransaction.Appending]
    }

    private let client: Int
    private var chance: SplitMix64
    private var appended = 0
    /// The number of full lists in each place.
    private var generations = [Int](repeating: 0, count: placeCount)

    public init(seed: UInt64, client: Int) {
        self.client = client
        var seeds = SplitMix64(seed: seed &+ UInt64(truncatingIfNeeded: client) &* 0xA24B_AED4_963E_E407)
        chance = SplitMix64(seed: seeds.next())
    }

    public mutating func next() -> Step {
        let readCount = Int.random(in: 2...3, using: &chance)
        let places = (0..<Self.placeCount).shuffled(using: &chance).prefix(readCount)
        // Two of five transactions only read, and one appends to two lists.
        let appendCount = [0, 0, 1, 1, 2][Int.random(in: 0..<5, using: &chance)]
        let appendings = places.prefix(appendCount).map { place in
            appended += 1
            // The last two digits identify the client.
            return ListTransaction.Appending(list: name(place), number: appended * 100 + client)
        }
        return Step(lists: places.map(name).sorted(), appendings: appendings)
    }

    /// Records which lists are full, based on the lists that were read.
    public mutating func learn(_ readings: [ListTransaction.Reading]) {
        for reading in readings where reading.numbers.count >= Self.numbersMax {
            for place in generations.indices where name(place) == reading.list { generations[place] += 1 }
        }
    }

    private func name(_ place: Int) -> String { "\(Self.keyPrefix)\(place)-\(generations[place])" }

    // MARK: Stored format of lists

    public static func value(_ numbers: [Int]) -> String { numbers.map(String.init).joined(separator: " ") }

    /// Returns nil if the value is not a list.
    public static func numbers(_ value: String) -> [Int]? {
        let words = value.split(separator: " ")
        let numbers = words.compactMap { Int($0) }
        return numbers.count == words.count ? numbers : nil
    }
}
