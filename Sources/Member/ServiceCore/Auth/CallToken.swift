package import Bytes
internal import Coordination
internal import LinuxSystem

/// The text of a simple token: letters, a dot, and the index of the log entry that created it.
public struct CallToken {
    /// The key in the table of tokens.
    let digest: SHA256Digest
    public let index: UInt64

    package static let letterCount = 16
    private static let indexDigitsMax = 20

    /// Nil for a text that no member has issued.
    public init?(text: [UInt8]) {
        let halves = text.split(separator: UInt8(ascii: "."), maxSplits: 1, omittingEmptySubsequences: false)
        guard halves.count == 2, halves[0].count == Self.letterCount, halves[1].count <= Self.indexDigitsMax,
            halves[1].allSatisfy({ (0x30...0x39).contains($0) }), halves[1].first != 0x30,
            let index = UInt64(String(decoding: halves[1], as: UTF8.self))
        else { return nil }
        self.index = index
        digest = Self.digest(of: Array(halves[0]))
    }

    package static func digest(of letters: [UInt8]) -> SHA256Digest { SHA256.of(letters) }

    package static func text(_ letters: [UInt8], index: UInt64) -> [UInt8] { letters + Array(".\(index)".utf8) }

    /// Sixteen random letters, with about 90 bits of entropy.
    package static func letters(from random: [UInt8]) -> [UInt8] {
        let alphabet = Array("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz".utf8)
        return Array(SystemRandom.characters(of: alphabet, from: random).prefix(letterCount))
    }
}
