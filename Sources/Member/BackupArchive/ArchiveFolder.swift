public import Age
internal import LinuxSystem

/// An error for the operator.
public struct ArchiveError: Error, Hashable, Sendable {
    public let message: String
    /// Whether a file is encrypted, and none of the given keys opens it.
    public private(set) var lacksKey = false

    public init(_ message: String) { self.message = message }

    init(_ error: any Error) {
        self = error as? ArchiveError ?? ArchiveError("\(error)")
        if let error = error as? AgeError { lacksKey = !error.isDamage }
    }

    /// Runs `body`, and converts any error to this type.
    static func translating<Value>(_ body: () throws -> Value) throws(ArchiveError) -> Value {
        do { return try body() } catch { throw ArchiveError(error) }
    }
}

/// The backups and log files of one member.
public struct ArchiveFolder: Hashable, Sendable {
    public struct Backup: Hashable, Sendable {
        public let name: String
        /// The backup has no write from after this moment.
        public let unixSeconds: Int64
        public let index: UInt64
        public let isEncrypted: Bool
        public var bytes = 0

        public init(unixSeconds: Int64, index: UInt64, isEncrypted: Bool) {
            name = ArchiveName(unixSeconds, [index], "backup", isEncrypted: isEncrypted).text
            (self.unixSeconds, self.index, self.isEncrypted) = (unixSeconds, index, isEncrypted)
        }

        init?(_ item: DirectoryItem) {
            guard let parts = ArchiveName(item.name, kind: "backup"), let time = parts.unixSeconds,
                parts.indexes.count == 1
            else { return nil }
            self.init(unixSeconds: time, index: parts.indexes[0], isEncrypted: parts.isEncrypted)
            bytes = item.size
        }
    }

    public private(set) var path: String
    /// New files are encrypted to these keys, if there are any.
    public var recipients: [AgeRecipient] = []
    /// Whether new files are ``pending()``.
    public var marksPending = false
    private var identities: [AgeIdentity] = []

    public var encrypts: Bool { !recipients.isEmpty }

    public init(path: String, identities: [AgeIdentity] = []) { (self.path, self.identities) = (path, identities) }

    /// The folder of a member in a backup directory. The ID distinguishes a replaced data directory from the previous
    /// one.
    public init(in directory: String, member: String, storeID: UInt64) {
        let name = member.utf8.prefix(64).map { byte in
            let character = Character(Unicode.Scalar(byte))
            return character.isASCII && (character.isLetter || character.isNumber) ? character : "_"
        }
        path = "\(directory)/\(String(name))-\(String(storeID, radix: 16))"
    }

    /// The folder that takes this one's place when the cluster has lost entries that this one has. It has the next ID.
    public var successor: ArchiveFolder {
        let digits = path.split(separator: "-").last ?? ""
        var next = self
        next.path = path.dropLast(digits.count) + String((UInt64(digits, radix: 16) ?? 0) &+ 1, radix: 16)
        return next
    }

    private static let successorsMax = 64

    /// The last of its successors that exists, or this folder. An operator may have deleted earlier ones.
    public var latest: ArchiveFolder {
        Array(sequence(first: self, next: \.successor).prefix(Self.successorsMax)).last { $0.has(".") } ?? self
    }

    /// The paths of the folders that this member has used before, as with an earlier data directory. A folder with later
    /// backups than this one's first belongs to another member of the same name.
    public func formerPaths() -> [String] {
        guard let slash = path.lastIndex(of: "/"), let dash = path.lastIndex(of: "-"), slash < dash else { return [] }
        let (directory, stem) = (String(path[...slash]), path[path.index(after: slash)...dash])
        let start = (try? backups())?.first?.unixSeconds ?? .max
        let names = ((try? Directory.open(directory).items()) ?? []).map(\.name).filter { $0.hasPrefix(stem) }
        return names.sorted().map { directory + $0 }.filter { other in
            guard other != path, let backups = try? Self(path: other).backups() else { return false }
            return backups.last.map { $0.unixSeconds <= start } ?? !Self(path: other).logBeginnings().isEmpty
        }
    }

    /// The folder at this path and its subfolders, if they have backups.
    public static func all(at path: String, identities: [AgeIdentity] = []) throws(ArchiveError) -> [ArchiveFolder] {
        let own = try Self(path: path).backups().isEmpty ? [] : [Self(path: path, identities: identities)]
        let names = try ArchiveError.translating { try Directory.open(path).items() }.filter { $0.kind != .file }
            .map(\.name)
        let folders = names.sorted().map { Self(path: "\(path)/\($0)", identities: identities) }
        let found =
            own + folders.filter { (own.isEmpty || isOfMember($0.path)) && (try? $0.backups().isEmpty) == false }
        // Report a read error only for a member's folder. Other subfolders, such as lost+found, are often unreadable.
        for folder in folders where found.isEmpty && isOfMember(folder.path) { _ = try folder.backups() }
        return found
    }

    private static func isOfMember(_ path: String) -> Bool {
        let words = path.split(separator: "/").last?.split(separator: "-") ?? []
        return words.count == 2 && words[1].count > 8 && UInt64(words[1], radix: 16) != nil
    }

    /// The directories that may contain files of the same cluster as a file or a folder, the widest first. The parent is
    /// included only for a folder with a name that members create.
    static func directories(around path: String) -> [String] {
        let path = Directory.resolving(path) ?? path
        var parts = path.split(separator: "/").map(String.init)
        if (try? Directory.open(path)) == nil { parts = parts.dropLast() }
        let folder = (path.hasPrefix("/") ? "/" : "./") + parts.joined(separator: "/")
        return isOfMember(folder) ? ["\(folder)/..", folder] : [folder]
    }

    /// Oldest first.
    public func backups() throws(ArchiveError) -> [Backup] {
        try items().compactMap(Backup.init).sorted { ($0.index, $0.unixSeconds) < ($1.index, $1.unixSeconds) }
    }

    /// A reader without a key leaves out the encrypted files that have a decrypted copy beside them.
    func items() throws(ArchiveError) -> [DirectoryItem] {
        let files = try ArchiveError.translating { try Directory.open(path).items() }.filter { $0.kind == .file }
        guard identities.isEmpty, !encrypts else { return files }
        let decrypted = Set(files.map { $0.name + ".age" })
        return files.filter { !decrypted.contains($0.name) }
    }

    private static let destinationName = "destination.txt"

    /// The keys and the command that were used for the newest backup; empty for none.
    public var destination: String { text(of: Self.destinationName) }

    private func text(of name: String) -> String {
        String(decoding: (try? File.open("\(path)/\(name)", .read).readAll(bytesMax: 64 << 10)) ?? [], as: UTF8.self)
    }

    private static let timelineName = ".timeline"

    /// The ID of the timeline of the last entry; 0 below feature level 6. It is stored separately, because a member
    /// cannot read its encrypted files.
    public var timeline: UInt64 { UInt64(text(of: Self.timelineName), radix: 16) ?? 0 }

    public func record(timeline id: UInt64) throws(ArchiveError) {
        try ArchiveError.translating {
            try Directory.create(path).replace(
                Self.timelineName, with: Array(String(id, radix: 16).utf8), by: ".timeline.tmp", isDurable: true)
        }
    }

    /// Records the destination. If this fails, the next start makes one more backup.
    public func record(destination text: String) {
        try? Directory.open(path).replace(
            Self.destinationName, with: Array(text.utf8), by: "destination.tmp", isDurable: true)
    }

    func open(_ name: String) throws -> AgeReader { try AgeReader("\(path)/\(name)", identities: identities) }

    /// Deletes the backups before the newest `count` periods that have one, and the log files that only these need.
    ///
    /// Further backups of one period, which follow gaps in the log, do not displace older ones.
    ///
    /// - Returns: how many of the deleted files were pending.
    @discardableResult
    public func prune(keeping count: Int, period: (_ unixSeconds: Int64) -> Int64) throws(ArchiveError) -> Int {
        var (kept, periods) = (try backups()[...], Set<Int64>())
        let start = kept.lastIndex { periods.insert(period($0.unixSeconds)).inserted && periods.count > count }
        let old = start.map { kept[...$0] } ?? []
        kept = kept.dropFirst(old.count)
        guard let oldest = kept.first, let newest = kept.last else { return 0 }
        // A command that moves files away may have stored earlier backups than this folder has, and those need the
        // pending log files.
        let awaited = Set(marksPending && old.isEmpty ? pending().logs : [])
        let logs = try logs(before: oldest).filter { log in
            guard awaited.contains(log.name), let end = log.closed?.unixSeconds else { return true }
            return period(newest.unixSeconds) - period(end) >= count
        }
        return try ArchiveError.translating {
            let directory = try Directory.open(path)
            return try (old.map(\.name) + logs.map(\.name)).count { name in
                let wasPending = marksPending && removeMarker(of: name)
                try directory.remove(name)
                return wasPending
            }
        }
    }
}
