internal import Bytes
internal import Raft

/// A verified or written snapshot file, with the positions of its chunks.
struct StoredSnapshot: Equatable, Sendable {
    var metadata: SnapshotMetadata
    /// The highest sequence number of the log that was known to be synced when the snapshot was started. Recovery uses it to detect missing records.
    var synced: UInt64
    var headerBytes: Int
    var headerCRC: UInt32
    var chunkBytes: Int
    var payloadBytes: Int

    static let chunkHeaderBytes = 8
    static let trailerBytes = 20

    var file: FileName { .snapshot(index: metadata.index.position, term: metadata.term.number) }

    /// The length of the file.
    var fileBytes: Int {
        let chunks = (payloadBytes + chunkBytes - 1) / chunkBytes
        return headerBytes + payloadBytes + chunks * Self.chunkHeaderBytes + Self.trailerBytes
    }

    /// The offset of the chunk's header in the file, and the number of its payload bytes.
    func chunk(_ number: Int) -> (offset: Int, payloadBytes: Int) {
        let offset = headerBytes + number * (Self.chunkHeaderBytes + chunkBytes)
        return (offset, min(chunkBytes, payloadBytes - number * chunkBytes))
    }
}

extension StoredSnapshot {
    /// Describes a file from its header and length alone, assuming that it is intact.
    init?(header bytes: [UInt8], of file: FileInfo, identity: Identity) {
        let parsed = bytes.withUnsafeBytes { buffer -> StoredSnapshot? in
            guard let length = SnapshotFormat.headerBytes(buffer), length <= buffer.count else { return nil }
            return try? SnapshotFormat.parse(UnsafeRawBufferPointer(rebasing: buffer[..<length]), identity: identity)
        }
        guard let parsed, parsed.file == file.name else { return nil }
        self = parsed
        let chunkBytes = Self.chunkHeaderBytes + chunkBytes
        let chunksBytes = file.bytes - headerBytes - Self.trailerBytes
        guard chunksBytes >= 0 else { return nil }
        payloadBytes = chunksBytes - (chunksBytes + chunkBytes - 1) / chunkBytes * Self.chunkHeaderBytes
        guard payloadBytes >= 0, fileBytes == file.bytes else { return nil }
    }
}
