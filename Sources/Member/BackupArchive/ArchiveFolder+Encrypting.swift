internal import Age
internal import LinuxSystem

extension ArchiveFolder {
    /// Replaces the plain files from before encryption was turned on by encrypted ones. Call it while no backup is saved.
    ///
    /// A plain file is deleted only after its replacement was read back from the disk. If one file fails, the others
    /// are still replaced.
    public func encryptPlainFiles(_ space: SpaceGuard, isCancelled: () -> Bool) throws(ArchiveError) {
        guard encrypts else { return }
        var failure: ArchiveError?
        for name in try backups().map(\.name) + logs().map(\.name) where !name.hasSuffix(".age") && !isCancelled() {
            do {
                if let new = try encryptedName(of: name), !has(new) { try encrypt(name, as: new, space, isCancelled) }
                removeMarker(of: name)
                try Directory.open(path).remove(name)
            } catch {
                try? Directory.open(path).remove(Self.temporaryName)
                if !isCancelled() { failure = failure ?? ArchiveError(error) }
            }
        }
        if let failure { throw failure }
    }

    /// A log file gets the name of a closed one, because the member can no longer read where it ends. Nil for a log
    /// file without a chunk, which restores nothing.
    private func encryptedName(of name: String) throws(ArchiveError) -> String? {
        guard let log = LogFile(name), log.closed == nil else { return name + ".age" }
        var (reached, closed): (UInt64, LogFile?) = (max(log.first, 1) - 1, nil)
        _ = try read(log, advancing: &reached) { chunk in
            let time = Int64(chunk.unixNanoseconds / 1_000_000_000)
            closed = LogFile(first: log.first, last: chunk.lastIndex, unixSeconds: time, isEncrypted: true)
            return true
        }
        return closed?.name
    }

    private func encrypt(_ name: String, as new: String, _ space: SpaceGuard, _ isCancelled: () -> Bool) throws {
        let plain = try open(name)
        let directory = try Directory.open(path)
        let offsets = stride(from: 0, to: plain.size, by: Self.pieceBytes)
        func piece(at offset: Int) throws -> [UInt8] {
            if isCancelled() { throw ArchiveError("the member is stopping") }
            return try plain.read(Self.pieceBytes, at: offset)
        }
        try? directory.remove(Self.temporaryName)
        try space.check(writing: plain.size, to: self)
        let output = try AgeWriter(directory.open(Self.temporaryName, .createNew), to: recipients)
        for offset in offsets { try output.append(piece(at: offset)) }
        try output.finish()
        let copy = try output.readBack()
        guard copy.size == plain.size,
            try offsets.allSatisfy({ try copy.read(Self.pieceBytes, at: $0) == piece(at: $0) })
        else { throw ArchiveError("\(plain.path): the encrypted copy that was read back differs") }
        // `--backup-command` gets no file a second time.
        var folder = self
        folder.marksPending = isPending(name)
        try folder.publish(Self.temporaryName, as: new)
    }
}
