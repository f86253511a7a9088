#if Mutations
    internal import Mutations
#endif

internal import Bytes
public import MVCC

/// The migration of which a cluster is the target.
public enum Migration: Sendable {
    /// The cluster serves no clients. Its own store stays empty.
    case copying(MigrationCopy)
    case finished(source: UInt64, revision: Revision)

    public var status: MigrationStatus {
        switch self {
        case .copying(let copy): .copying(source: copy.source, attempt: copy.attempt, complete: copy.complete)
        case .finished(let source, let revision): .finished(source: source, revision: revision)
        }
    }

    /// What a new cluster keeps of it: the copy, without the claim, which is an index of the old log.
    var inAnotherLog: Migration? {
        guard case .copying(var copy) = self else { return nil }
        #if Mutations
            if hasMutation(.forcedClusterDropsCopy) { return nil }
        #endif
        (copy.attempt, copy.steps, copy.tables) = (0, 0, [])
        return .copying(copy)
    }
}

/// How far a migration has come. `source` is the ID of the etcd cluster.
public enum MigrationStatus: Hashable, Sendable {
    case none
    /// See ``MigrationCopy`` for the fields.
    case copying(source: UInt64, attempt: UInt64, complete: Revision)
    case finished(source: UInt64, revision: Revision)

    public var isFinished: Bool { if case .finished = self { true } else { false } }
}

/// What a migration has copied so far. It is kept beside the store, so that no client sees a part of it and it can be dropped.
public struct MigrationCopy: Sendable {
    let source: UInt64
    /// The index of the last claim.
    var attempt: UInt64
    /// The number of the last step of that attempt.
    var steps: UInt64 = 0
    /// The copy has every revision up to this one; 0 until it has a whole snapshot.
    var complete = Revision.zero
    var keys = KeyspaceImport(compacted: .nothingCompacted)
    /// The bytes of the ``MigrationTables`` that this attempt has sent.
    var tables: [UInt8] = []

    /// Nil for a migration from etcd.
    public internal(set) var mirror: MirrorState?
    /// Those of a mirror's first site. They take effect at the takeover.
    var rules: AccessRules?

    public var view: StoreView { keys.view }

    /// Whether it has all keys of some revision, so that a takeover is possible.
    public var isComplete: Bool { complete > .zero }
}

/// The section of a snapshot: 1 · source · revision for a finished migration, otherwise
/// 0, or 2 with rules · source · attempt · steps · complete · revision and order of the last version · tables · rules · for a mirror its state.
/// The copied keys take the place of the store.
extension Migration {
    func encode() -> [UInt8] {
        var bytes: [UInt8] = []
        switch self {
        case .finished(let source, let revision):
            for field in [1, source, UInt64(revision.number)] { bytes.appendVarint(field) }
        case .copying(let copy):
            let (complete, last) = (UInt64(copy.complete.number), copy.keys.last)
            for field in [
                copy.rules == nil ? 0 : 2, copy.source, copy.attempt, copy.steps, complete, UInt64(last.revision),
                UInt64(last.order),
            ] {
                bytes.appendVarint(field)
            }
            bytes.appendLengthPrefixed(copy.tables)
            if let rules = copy.rules { bytes.appendLengthPrefixed(rules.encode()) }
            copy.mirror?.encode(to: &bytes)
        }
        return bytes
    }

    /// A copy has no keys until `MigrationCopy.with(_:)`.
    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        let (kind, source) = (try reader.flags(3), try reader.varint())
        guard kind != 3 else { throw CommandReader.Malformed() }
        guard kind != 1 else {
            self = .finished(source: source, revision: try reader.revision(atLeast: .initial))
            return
        }
        var copy = MigrationCopy(source: source, attempt: try reader.varint(), steps: try reader.varint())
        copy.complete = try reader.revision(atLeast: .zero)
        let last = (try reader.revision(atLeast: .zero).number, try reader.uint32())
        copy.keys = KeyspaceImport(resuming: StoreView(), after: last)
        copy.tables = try reader.bytes()
        if kind == 2 {
            guard let rules = AccessRules(decoding: try reader.bytes()) else { throw CommandReader.Malformed() }
            copy.rules = rules
        }
        if !reader.cursor.isAtEnd { copy.mirror = try MirrorState(&reader) }
        self = .copying(copy)
    }
}

extension MigrationCopy {
    /// This copy with the keys of a snapshot; nil if they are not those that it was encoded with.
    func with(_ view: StoreView) -> MigrationCopy? {
        var copy = self
        copy.keys = KeyspaceImport(resuming: view, after: keys.last)
        return copy.view.revision == view.revision && copy.view.liveBytes == view.liveBytes ? copy : nil
    }
}
