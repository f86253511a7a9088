internal import Determinism

/// An input for a stream parser: one byte, the mode, and then the bytes of the stream.
///
/// The mode seeds all choices that are not part of the stream, such as where it is split. They stay the same when the fuzzer changes the stream.
struct StreamInput {
    let mode: UInt8
    let bytes: ArraySlice<UInt8>

    init(_ input: [UInt8]) {
        mode = input.first ?? 0
        bytes = input.dropFirst()
    }

    var choices: SplitMix64 { SplitMix64(seed: UInt64(mode)) }

    /// Calls `body` with the stream in pieces, as sockets and disks deliver it. Each piece is a separate array, so that AddressSanitizer detects a read past its
    /// end.
    func forEachPiece(_ body: ([UInt8]) throws -> Void) rethrows {
        var random = choices
        var rest = bytes
        while !rest.isEmpty {
            let longest = [1, 2, 9, 40, 300, 2_000][Int.random(in: 0..<6, using: &random)]
            let piece = rest.prefix(Int.random(in: 1...longest, using: &random))
            rest = rest.dropFirst(piece.count)
            try body(Array(piece))
        }
    }

    /// Makes inputs from streams, one for each mode.
    static func seeds(_ streams: [[UInt8]], modes: [UInt8] = [0, 1]) -> [[UInt8]] {
        streams.flatMap { stream in modes.map { [$0] + stream } }
    }
}
