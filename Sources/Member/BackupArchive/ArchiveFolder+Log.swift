internal import Age
internal import LinuxSystem

extension ArchiveFolder {
    /// `FIRST.log` grows while a member appends to it. `TIME-FIRST-LAST.log` is closed: it was complete when it got its name.
    struct LogFile {
        let name: String
        /// The index of its first entry. Without entries, that of the next one.
        let first: UInt64
        /// The last index and the time of a closed file, from its name. A member has no private key, so it cannot read
        /// them from an encrypted file.
        private(set) var closed: (last: UInt64, unixSeconds: Int64)?

        init(first: UInt64) { (name, self.first) = ("\(first).log", first) }

        init(first: UInt64, last: UInt64, unixSeconds: Int64, isEncrypted: Bool) {
            name = ArchiveName(unixSeconds, [first, last], "log", isEncrypted: isEncrypted).text
            (self.first, closed) = (first, (last, unixSeconds))
        }

        init?(_ name: String) {
            guard let parts = ArchiveName(name, kind: "log"), parts.indexes.count == (parts.unixSeconds == nil ? 1 : 2)
            else { return nil }
            (self.name, first) = (name, parts.indexes[0])
            closed = parts.unixSeconds.map { (parts.indexes[1], $0) }
        }

        /// Whether the file has no entries, and only shows that nothing was committed up to its time.
        var isIdle: Bool { closed.map { $0.last < first } ?? false }

        func follows(_ index: UInt64) -> Bool { first <= index || first - 1 == index }
    }

    /// In the order of their entries.
    func logs() throws(ArchiveError) -> [LogFile] {
        try items().compactMap { LogFile($0.name) }.sorted {
            ($0.first, $0.closed?.last ?? .max, $0.name) < ($1.first, $1.closed?.last ?? .max, $1.name)
        }
    }

    /// The name of each log file with entries, and the index of its first one.
    public func logBeginnings() -> [(name: String, index: UInt64)] {
        ((try? logs()) ?? []).filter { !$0.isIdle }.map { ($0.name, $0.first) }
    }

    /// Whether a closed file is missing between this index and the last file.
    public func lacksClosedLog(after index: UInt64) -> Bool {
        var end = index
        for file in (try? logs()) ?? [] {
            guard let closed = file.closed else { return false }
            guard file.follows(end) else { return true }
            end = max(end, closed.last)
        }
        return false
    }

    /// The files that may continue the log after this index. Of consecutive idle files only the last is needed.
    private static func logs(after index: UInt64, among all: ArraySlice<LogFile>) -> some Sequence<LogFile> {
        let start = all.prefix { $0.first <= index }.last?.first ?? 0
        return all.indices.lazy.filter { place in
            let (file, next) = (all[place], all[(place + 1)...].first)
            guard let closed = file.closed else { return file.first >= start }
            return (closed.last > index || (closed.last == index && file.isIdle))
                && !(file.isIdle && next?.isIdle == true && next?.first == file.first)
        }.map { all[$0] }
    }

    /// Calls `goesOn` with the chunks that continue the log after `index` without a gap, until it returns false.
    /// The first chunk may begin earlier.
    ///
    /// - Parameter listed: the log files, for a caller that has listed them already.
    func chunks(
        after index: UInt64, among listed: ArraySlice<LogFile>? = nil, _ goesOn: (LogChunk) throws(ArchiveError) -> Bool
    ) throws(ArchiveError) {
        let all = if let listed { listed } else { try logs()[...] }
        var reached = index
        for log in Self.logs(after: index, among: all) {
            guard log.follows(reached), try read(log, advancing: &reached, goesOn) else { return }
        }
    }

    /// The index of the last entry that the newest backup and the log after it contain; nil if there is no backup.
    public func end() throws(ArchiveError) -> UInt64? {
        guard var end = try backups().last?.index else { return nil }
        for log in Self.logs(after: end, among: try logs()[...]) where log.follows(end) {
            if let closed = log.closed {
                end = max(end, closed.last)
            } else if try !read(log, advancing: &end, { _ in true }) {
                break
            }
        }
        return end
    }

    /// Returns whether the next file is needed. A file ends at its first damage.
    func read(
        _ log: LogFile, advancing reached: inout UInt64, _ goesOn: (LogChunk) throws(ArchiveError) -> Bool
    )
        throws(ArchiveError) -> Bool
    {
        do {
            let file = try open(log.name)
            var offset = LogChunk.fileStart.count
            guard try file.read(offset, at: 0) == LogChunk.fileStart else { return true }
            while let length = LogChunk.length(header: try file.read(LogChunk.headerBytes, at: offset)),
                length <= file.size - offset, let chunk = LogChunk(decoding: try file.read(length, at: offset))
            {
                offset += length
                guard chunk.lastIndex >= reached else { continue }
                guard chunk.previousIndex <= reached, try goesOn(chunk) else { return false }
                reached = chunk.lastIndex
            }
        } catch {
            guard (error as? AgeError)?.isDamage == true else { throw ArchiveError(error) }
        }
        return true
    }

    /// Whether the last file has a damaged chunk before its end. Only the name of a closed file shows that entries follow.
    func hidesEntries() -> Bool {
        guard let log = try? logs().last, log.closed == nil, let file = try? open(log.name) else { return false }
        var offset = LogChunk.fileStart.count
        if file.size > offset, (try? file.read(offset, at: 0)) != LogChunk.fileStart { return true }
        while file.size - offset > LogChunk.headerBytes {
            guard let header = try? file.read(LogChunk.headerBytes, at: offset),
                let length = LogChunk.length(header: header)
            else { return true }
            // A crash can leave zeros, or a part of the last chunk.
            guard length > LogChunk.headerBytes, length < file.size - offset else { return false }
            guard let bytes = try? file.read(length, at: offset), LogChunk(decoding: bytes) != nil else { return true }
            offset += length
        }
        return false
    }

    /// The log files that no restore from this backup or a later one needs.
    func logs(before backup: Backup) throws(ArchiveError) -> [LogFile] {
        let all = try logs()
        let needed = all.last { $0.follows(backup.index) }?.first ?? 0
        return all.filter { log in
            log.closed.map { $0.last <= backup.index && $0.unixSeconds < backup.unixSeconds } ?? (log.first < needed)
        }
    }
}
