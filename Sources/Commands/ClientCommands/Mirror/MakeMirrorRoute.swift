/// From where a run of `make-mirror` copies which keys.
struct MakeMirrorRoute: Sendable {
    /// The history ID, or else the cluster ID.
    let source: UInt64
    let prefix: [UInt8]
    let newPrefix: [UInt8]

    /// The source, the length of the prefix, and the two prefixes together, separated by spaces.
    var encoded: [UInt8] { Array("\(source) \(prefix.count) ".utf8) + prefix + newPrefix }

    /// Whether the other route copies some of the keys that this one writes.
    func feeds(_ other: Self) -> Bool { newPrefix.starts(with: other.prefix) || other.prefix.starts(with: newPrefix) }
}

extension MakeMirrorRoute {
    init?(decoding bytes: ArraySlice<UInt8>) {
        let parts = bytes.split(separator: UInt8(ascii: " "), maxSplits: 2, omittingEmptySubsequences: false)
        let numbers = parts.prefix(2).compactMap { UInt64(String(decoding: $0, as: UTF8.self)) }
        guard parts.count == 3, numbers.count == 2, numbers[1] <= parts[2].count else { return nil }
        let count = Int(numbers[1])
        self.init(
            source: numbers[0], prefix: Array(parts[2].prefix(count)), newPrefix: Array(parts[2].dropFirst(count)))
    }
}
