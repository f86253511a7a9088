internal import Bytes
public import MVCC

/// A log entry that has completed an erasure. A snapshot from its index on has none of the erased data, but older files of a member may.
public struct Erasure: Hashable, Sendable {
    /// 0 if the entry was in the log of an earlier cluster.
    public var index: UInt64
    /// The revision of the store after the entry.
    public var revision: Revision
    /// The time of day of the entry, in nanoseconds since 1970; 0 if no leader had logged it.
    public var unixNanoseconds: UInt64
    /// The audit records that the last physical compaction has left with a deleted key or value.
    public var auditRecordsLeft: UInt64 = 0

    public init(index: UInt64, revision: Revision, unixNanoseconds: UInt64) {
        (self.index, self.revision, self.unixNanoseconds) = (index, revision, unixNanoseconds)
    }

    func encode() -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.appendVarint(index)
        bytes.append(signed: revision.number)
        bytes.appendBigEndian(unixNanoseconds)
        bytes.appendVarint(auditRecordsLeft)
        return bytes
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(
            index: try reader.varint(), revision: try reader.revision(atLeast: .initial),
            unixNanoseconds: try reader.bigEndian(UInt64.self))
        auditRecordsLeft = try reader.varint()
    }
}

/// An operator's physical compaction. Unlike that of etcd's API, it also erases the names of the keys that the revision itself has deleted,
/// and it accepts a revision that is compacted already.
public struct ErasureCommand: Hashable, Sendable {
    public var revision: Revision
    /// Whether audit records lose their deleted keys and values.
    public var erasesAudit: Bool

    public init(through revision: Revision, erasesAudit: Bool = false) {
        (self.revision, self.erasesAudit) = (revision, erasesAudit)
    }

    func encode(to bytes: inout [UInt8]) {
        bytes.append(signed: revision.number)
        bytes.append(erasesAudit ? 1 : 0)
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(through: Revision(try reader.signed()), erasesAudit: try reader.flags(1) != 0)
    }
}

/// How far an erasure has come. It is not a key, as the record of a `Sweep` is, because a compaction of etcd's clients takes no revision.
struct PendingErasure: Hashable, Sendable {
    /// The stages, in order. Each removes copies of what the earlier ones have deleted.
    enum Stage: UInt8, Sendable {
        /// Finishes the sweeps of ``HiddenKeys``.
        case hiddenKeys
        /// Hides the blocks of the names that the registry journal shows as released.
        case blocks
        case quarantines
        /// Deletes the claims and blocks that have ended, and outdated keys of their index.
        case ends
        case journal
        /// Makes a revision after the last deletion of a registry's key: a compaction keeps the deletions of its own revision.
        case lastRevision
        case registryHistory
        case results
        case audit
        case done
    }

    /// The revision of the store when the erasure began.
    let revision: Revision
    let erasesAudit: Bool
    private(set) var stage = Stage.hiddenKeys
    /// Where the stage continues; empty at its start.
    var cursor: [UInt8] = []
    /// For `quarantines` the revision of the last piece, and for `registryHistory` the one to compact to.
    var mark = Revision.initial
    var auditRecordsLeft: UInt64 = 0

    init(at revision: Revision, erasesAudit: Bool) { (self.revision, self.erasesAudit) = (revision, erasesAudit) }

    /// - Parameter next: the cursor of the next piece; nil if the stage is complete.
    mutating func advance(to next: [UInt8]?) {
        cursor = next ?? []
        if next == nil { stage = Stage(rawValue: stage.rawValue + 1) ?? .done }
    }

    func encode() -> [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(signed: revision.number)
        bytes += [erasesAudit ? 1 : 0, stage.rawValue]
        bytes.appendLengthPrefixed(cursor)
        bytes.append(signed: mark.number)
        bytes.appendVarint(auditRecordsLeft)
        return bytes
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(at: try reader.revision(atLeast: .initial), erasesAudit: try reader.flags(1) != 0)
        guard let stage = Stage(rawValue: try reader.byte()), stage != .done else { throw CommandReader.Malformed() }
        (self.stage, cursor) = (stage, try reader.bytes())
        (mark, auditRecordsLeft) = (try reader.revision(atLeast: .initial), try reader.varint())
    }
}

extension Deadline {
    /// The next piece of the erasure that is under way.
    public static let erasure = Deadline(.sweep, Array("e".utf8))
}
