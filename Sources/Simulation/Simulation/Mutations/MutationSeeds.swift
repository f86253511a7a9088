/// For each mutation, the seed that detected it last. It is only a cache: `simulate mutations --fast` searches for a seed that is missing or outdated.
public struct MutationSeeds: Hashable, Sendable {
    /// From the root of the repository.
    public static let path = "Tests/Simulation/SimulationTests/MutationSeeds"

    private var seeds: [ChosenMutation: UInt64] = [:]

    /// Lines that it does not understand are left out.
    public init(parsing text: String) {
        for line in text.split(whereSeparator: \.isNewline) {
            let words = line.split(whereSeparator: \.isWhitespace)
            guard words.count >= 2, words[0] != "#", let seed = words.last.flatMap({ UInt64($0) }) else { continue }
            seeds[ChosenMutation(String(words[0]), isUnmasked: words.count > 2)] = seed
        }
    }

    public subscript(mutation: ChosenMutation) -> UInt64? {
        get { seeds[mutation] }
        set { seeds[mutation] = newValue }
    }

    public var text: String {
        let sorted = seeds.sorted { ($0.key.id.count, $0.key.name) < ($1.key.id.count, $1.key.name) }
        return "# Written by `simulate mutations --fast`.\n" + sorted.map { "\($0.key.name) \($0.value)\n" }.joined()
    }
}
