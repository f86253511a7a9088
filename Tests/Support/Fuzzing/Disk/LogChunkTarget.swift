internal import BackupArchive
internal import Bytes
internal import Observability
internal import Raft

/// The log beside scheduled backups, and the times that select a moment of it.
enum LogChunkTarget {
    static let target = FuzzTarget(
        "backup-log", "the log beside scheduled backups, and times", dictionary: ["T", "Z", "+01:00", ".5"],
        seeds: seeds, check: check)

    /// The input is the body of a chunk. The target adds its checksum, because a fuzzer does not find it by chance.
    @Sendable
    private static func check(_ input: [UInt8]) throws {
        var bytes: [UInt8] = []
        bytes.appendBigEndian(UInt32(input.count))
        bytes.appendBigEndian(CRC32C.of(input))
        if let chunk = LogChunk(decoding: bytes + input) {
            try require(LogChunk(decoding: chunk.encoded) == chunk, "a chunk that was read and written is the same")
        }
        if let time = Timestamp(String(decoding: input, as: UTF8.self)) {
            try require(Timestamp(time.text)?.text == time.text, "a time that was read and written is the same")
        }
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        var chunk = LogChunk()
        chunk.lastIndex = 9
        chunk.entries = [8, 9].map {
            Entry(
                index: LogIndex($0), term: Term(2), stamp: ClusterTime(nanoseconds: 5), kind: .command,
                payload: [1, 2, 3])
        }
        return [Array(chunk.encoded.dropFirst(LogChunk.headerBytes)), Array("2026-03-01T12:00:00.25+01:00".utf8)]
    }
}
