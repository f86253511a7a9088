internal import Determinism

/// Makes new inputs by random changes to known ones, without coverage. The same seed gives the same inputs.
///
/// Used in builds without libFuzzer.
public struct InputMutator {
    private var random: SplitMix64
    private let seeds: [[UInt8]]
    private let words: [[UInt8]]
    private let bytesMax: Int

    public init(_ target: FuzzTarget, seed: UInt64) {
        random = SplitMix64(seed: seed)
        seeds = target.seeds
        words = target.dictionary.map { Array($0.utf8) }
        bytesMax = target.inputBytesMax
    }

    public mutating func next() -> [UInt8] {
        var input = seeds.randomElement(using: &random) ?? []
        for _ in 0..<Int.random(in: 1...5, using: &random) { change(&input) }
        return Array(input.prefix(bytesMax))
    }

    private static let edges: [UInt8] = [0, 1, 0x20, 0x7F, 0x80, 0xFE, 0xFF]

    private mutating func change(_ input: inout [UInt8]) {
        let place = Int.random(in: 0...input.count, using: &random)
        let end = min(input.count, place + Int.random(in: 1...16, using: &random))
        switch Int.random(in: 0..<9, using: &random) {
        case 0 where place < input.count: input[place] ^= 1 << UInt8.random(in: 0..<8, using: &random)
        case 1 where place < input.count: input[place] = Self.edges.randomElement(using: &random) ?? 0
        case 2 where place < input.count: input[place] = UInt8.random(in: 0...255, using: &random)
        case 3: input.removeSubrange(place..<end)
        case 4: input.insert(contentsOf: input[place..<end], at: place)
        case 5: input.removeSubrange(place...)
        case 6: input.insert(contentsOf: words.randomElement(using: &random) ?? [], at: place)
        case 7:
            // Combines the start of this input with the end of another one.
            let other = seeds.randomElement(using: &random) ?? []
            input = input[..<place] + other.suffix(Int.random(in: 0...other.count, using: &random))
        default:
            let value = Self.edges.randomElement(using: &random) ?? 0
            input.insert(contentsOf: repeatElement(value, count: Int.random(in: 1...8, using: &random)), at: place)
        }
    }
}
