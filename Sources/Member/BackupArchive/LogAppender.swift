internal import LinuxSystem

/// Appends chunks to the log files of a folder.
public struct LogAppender {
    static let fileBytesMax = 64 << 20

    private let folder: ArchiveFolder
    /// The file that is being written, with its length and its last index.
    private var current: (name: String, bytes: Int, lastIndex: UInt64)?
    private var closing: ClosedLogWriter?

    /// - Parameter closesFiles: whether files get their name only when they are complete. Encrypted ones always do.
    public init(_ folder: ArchiveFolder, closesFiles: Bool = false) {
        (self.folder, closing) = (folder, closesFiles || folder.encrypts ? ClosedLogWriter(folder) : nil)
    }

    /// Makes all chunks durable, if files are closed.
    public mutating func close() throws(ArchiveError) { try ArchiveError.translating { try closing?.close() } }

    /// Unless files are closed, the chunk is durable when this returns.
    ///
    /// - Parameter beginsFile: true after a backup, so that the log before it can be deleted with the older backups.
    public mutating func append(_ chunk: LogChunk, beginsFile: Bool, _ space: SpaceGuard) throws(ArchiveError) {
        guard closing == nil else {
            return try ArchiveError.translating {
                try closing?.append(chunk, beginsFile: beginsFile && !chunk.entries.isEmpty, space)
            }
        }
        // After an error the next chunk begins a file, because this one may end with a part of a chunk.
        let last = current.take().flatMap { file in
            let isFull = (beginsFile || file.bytes >= Self.fileBytesMax) && !chunk.entries.isEmpty
            return file.lastIndex == chunk.previousIndex && !isFull ? file : nil
        }
        let bytes = (last == nil ? LogChunk.fileStart : []) + chunk.encoded
        let (name, offset) = (
            last?.name ?? ArchiveFolder.LogFile(first: chunk.previousIndex + 1).name, last?.bytes ?? 0
        )
        try ArchiveError.translating {
            let directory = try Directory.create(folder.path)
            try space.check(writing: bytes.count, to: folder)
            // An existing file of this name can be replaced, because this member has applied all its entries again
            // since.
            if last == nil { try? directory.remove(name) }
            let file = try directory.open(name, last == nil ? .createNew : .readWrite)
            guard try file.size() == offset else { throw ArchiveError("another program has changed \(file.path)") }
            try file.write(bytes, at: offset)
            try file.flushData()
            if last == nil { try directory.flush() }
        }
        current = (name, offset + bytes.count, chunk.lastIndex)
    }
}
