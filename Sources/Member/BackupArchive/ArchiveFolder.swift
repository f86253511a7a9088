internal import LinuxSystem
internal import Observability

/// An error for the operator.
public struct ArchiveError: Error, Hashable, Sendable {
    public let message: String

    public init(_ message: String) { self.message = message }

    /// Runs `body`, and converts any error to this type.
    static func translating<Value>(_ body: () throws -> Value) throws(ArchiveError) -> Value {
        do { return try body() } catch { throw error as? ArchiveError ?? ArchiveError("\(error)") }
    }
}

/// The backups and log files of one member.
public struct ArchiveFolder: Hashable, Sendable {
    public struct Backup: Hashable, Sendable {
        public let name: String
        /// The backup has no write from after this moment.
        public let unixSeconds: Int64
        public let index: UInt64
        public var bytes = 0

        public init(unixSeconds: Int64, index: UInt64) {
            let time = Timestamp(millisecondsSince1970: unixSeconds * 1_000).text.dropLast(".000Z".count)
            // Some file systems and object stores reject colons.
            (name, self.unixSeconds, self.index) = (
                "\(time.replacing(":", with: "."))Z-\(index).backup", unixSeconds, index
            )
        }

        init?(_ item: DirectoryItem) {
            let (time, rest) = (item.name.prefix(20).replacing(".", with: ":"), item.name.dropFirst(21))
            guard let moment = Timestamp(String(time)), let index = UInt64(rest.dropLast(".backup".count)) else {
                return nil
            }
            self.init(unixSeconds: moment.millisecondsSince1970 / 1_000, index: index)
            guard name == item.name else { return nil }
            bytes = item.size
        }
    }

    public let path: String

    public init(path: String) { self.path = path }

    /// The folder of a member in a backup directory. The ID tells a replaced data directory from the one before.
    public init(in directory: String, member: String, storeID: UInt64) {
        let name = member.utf8.prefix(64).map { byte in
            let character = Character(Unicode.Scalar(byte))
            return character.isASCII && (character.isLetter || character.isNumber) ? character : "_"
        }
        path = "\(directory)/\(String(name))-\(String(storeID, radix: 16))"
    }

    /// The folder at this path if it has backups, or else those of its subfolders that have some.
    public static func all(at path: String) throws(ArchiveError) -> [ArchiveFolder] {
        guard try Self(path: path).backups().isEmpty else { return [Self(path: path)] }
        let names = try ArchiveError.translating { try Directory.open(path).items() }.filter { $0.kind == .directory }
            .map(\.name)
        // A subfolder such as lost+found may be unreadable.
        return names.sorted().map { Self(path: "\(path)/\($0)") }.filter { (try? $0.backups().isEmpty) == false }
    }

    /// Oldest first.
    public func backups() throws(ArchiveError) -> [Backup] {
        try items().compactMap(Backup.init).sorted { ($0.index, $0.unixSeconds) < ($1.index, $1.unixSeconds) }
    }

    static func logName(first index: UInt64) -> String { "\(index).log" }

    /// The first indexes of the log files, in ascending order.
    func logs() throws(ArchiveError) -> [UInt64] {
        try items().compactMap { item in
            UInt64(item.name.dropLast(".log".count)).flatMap { Self.logName(first: $0) == item.name ? $0 : nil }
        }.sorted()
    }

    private func items() throws(ArchiveError) -> [DirectoryItem] {
        try ArchiveError.translating { try Directory.open(path).items() }.filter { $0.kind == .file }
    }

    /// Calls `goesOn` with the chunks that continue the log after `index` without a gap, until it returns false.
    /// The first chunk may begin earlier.
    func chunks(after index: UInt64, _ goesOn: (LogChunk) throws(ArchiveError) -> Bool) throws(ArchiveError) {
        let logs = try logs()
        var reached = index
        for first in logs[(logs.lastIndex { $0 <= index } ?? 0)...] {
            guard first <= reached || first - 1 == reached else { return }
            let isOver = try ArchiveError.translating {
                let file = try Directory.open(path).open(Self.logName(first: first), .read)
                var (offset, size) = (LogChunk.fileStart.count, try file.size())
                guard try file.read(offset, at: 0) == LogChunk.fileStart else { return false }
                while let length = LogChunk.length(header: try file.read(LogChunk.headerBytes, at: offset)),
                    length <= size - offset, let chunk = LogChunk(decoding: try file.read(length, at: offset))
                {
                    offset += length
                    guard chunk.lastIndex >= reached else { continue }
                    guard chunk.previousIndex <= reached, try goesOn(chunk) else { return true }
                    reached = chunk.lastIndex
                }
                return false
            }
            if isOver { return }
        }
    }

    /// The index of the last entry that the newest backup and the log after it contain; nil if there is no backup.
    public func end() throws(ArchiveError) -> UInt64? {
        guard var end = try backups().last?.index else { return nil }
        try chunks(after: end) { chunk in
            end = chunk.lastIndex
            return true
        }
        return end
    }

    /// Deletes the backups before the newest `count` periods that have one, and the log files that only these need.
    ///
    /// Further backups of one period, which follow gaps in the log, do not displace older ones.
    public func prune(keeping count: Int, period: (_ unixSeconds: Int64) -> Int64) throws(ArchiveError) {
        var (kept, periods) = (try backups()[...], Set<Int64>())
        let start = kept.lastIndex { periods.insert(period($0.unixSeconds)).inserted && periods.count > count }
        let old = start.map { kept[...$0] } ?? []
        kept = kept.dropFirst(old.count)
        guard let oldest = kept.first?.index else { return }
        let logs = try logs().filter { $0 <= oldest + 1 }.dropLast()
        try ArchiveError.translating {
            let directory = try Directory.open(path)
            for name in old.map(\.name) + logs.map(Self.logName) { try directory.remove(name) }
        }
    }
}
