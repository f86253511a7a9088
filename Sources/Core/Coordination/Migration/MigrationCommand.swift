internal import Bytes
public import MVCC

/// A command of `holdfast migrate`, which copies a running etcd into a new cluster, or of `holdfast mirror`, which keeps such a copy up to date.
public enum MigrationCommand: Equatable, Sendable {
    /// Begins a migration from the etcd cluster with this ID, or takes it over. Steps of earlier attempts are rejected from here on.
    case claim(source: UInt64)
    /// The steps of an attempt are numbered from 1. A step that was applied before changes nothing.
    case step(attempt: UInt64, number: UInt64, MigrationStep)
    /// Makes the mirror of the cluster with this ID the store, as a restore would: with higher revisions, and without the leases of clients.
    case takeOver(source: UInt64)
}

public enum MigrationStep: Hashable, Sendable {
    /// Begins a new copy. The next versions are those of a snapshot that was compacted at this revision.
    /// A mirror keeps its complete copy until the new one is complete; all other keys are dropped.
    case restart(compacted: Revision)
    /// Adds versions in ascending order, and skips those that are there already.
    /// With them the copy has every revision up to `completing`, which is 0 within a snapshot.
    case add([StoredVersion], completing: Revision)
    case compact(Revision)
    /// Adds the next bytes of the encoded ``MigrationTables``.
    case tables([UInt8])
    /// Makes the copy the store of the cluster, if it ends at this revision. Leases get the grace period on top of their TTL, until they are renewed.
    /// See also ``Lease/unlimitedGrace``.
    case finish(at: Revision, leaseGrace: TimeToLive)
    /// Drops the copy. The cluster is empty and serves clients again.
    case abort
    /// Marks the copy as a mirror, records how far behind it is, and compacts it.
    case report(MirrorReport)
    /// Like `add`, for a mirror. The versions may be those of registries too. `leases` are those of the keys with a TTL among them.
    case mirror([StoredVersion], completing: Revision, leases: [KeyLease] = [])
    /// Adds keys that have not changed since the revision of `restart`, between the changes that followed it. The copy must not be complete.
    case fill([StoredVersion], leases: [KeyLease] = [])
    /// Takes the bytes of `tables` as the ``AccessRules`` of a mirror.
    case rules

    public var versions: [StoredVersion] {
        switch self {
        case .add(let versions, _), .mirror(let versions, _, _), .fill(let versions, _): versions
        case .restart, .compact, .tables, .finish, .abort, .report, .rules: []
        }
    }

    /// The leases of the step's keys with a TTL. Empty below ``Feature/keyCommands``.
    public var leases: [KeyLease] {
        switch self {
        case .mirror(_, _, let leases), .fill(_, let leases): leases
        case .add, .restart, .compact, .tables, .finish, .abort, .report, .rules: []
        }
    }

    /// The usual maximum size of a step. Only a step with a single version is larger. Members accept this size whatever
    /// their request limit is.
    public static let usualBytesMax = 256 << 10

    /// The maximum number of versions in one step, which is applied at once.
    public static let versionsMax = 2_048
}

/// The format: action (1 byte) · source for a claim or a takeover, otherwise attempt · number · the fields of the step, all as varints or length-prefixed bytes.
extension MigrationCommand {
    private enum Action: UInt8 {
        case claim = 1, restart, add, compact, tables, finish, abort, report, mirror, takeOver, fill, rules
    }

    func encode(to bytes: inout [UInt8]) {
        switch self {
        case .claim(let source):
            bytes.append(Action.claim.rawValue)
            bytes.appendVarint(source)
        case .takeOver(let source):
            bytes.append(Action.takeOver.rawValue)
            bytes.appendVarint(source)
        case .step(let attempt, let number, let step):
            func begin(_ action: Action, _ numbers: Int64...) {
                bytes.append(action.rawValue)
                for field in [attempt, number] + numbers.map(UInt64.init(bitPattern:)) { bytes.appendVarint(field) }
            }
            switch step {
            case .restart(let compacted): begin(.restart, compacted.number)
            case .add(let versions, let complete):
                begin(.add, complete.number, Int64(versions.count))
                for version in versions { version.encode(to: &bytes) }
            case .compact(let revision): begin(.compact, revision.number)
            case .tables(let piece):
                begin(.tables)
                bytes.appendLengthPrefixed(piece)
            case .finish(let revision, let grace): begin(.finish, revision.number, Int64(grace.milliseconds))
            case .abort: begin(.abort)
            case .rules: begin(.rules)
            case .fill(let versions, _):
                begin(.fill, Int64(versions.count))
                for version in versions { version.encode(to: &bytes) }
            case .report(let report):
                begin(.report)
                report.encode(to: &bytes)
                report.details?.encode(to: &bytes)
            case .mirror(let versions, let complete, _):
                begin(.mirror, complete.number, Int64(versions.count))
                for version in versions { version.encode(to: &bytes) }
            }
            for lease in step.leases { lease.encode(to: &bytes) }
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        guard let action = Action(rawValue: try reader.byte()) else { throw CommandReader.Malformed() }
        let first = try reader.varint()
        let number = action == .claim || action == .takeOver ? 0 : try reader.varint()
        let step: MigrationStep
        switch action {
        case .claim:
            self = .claim(source: first)
            return
        case .takeOver:
            self = .takeOver(source: first)
            return
        case .report:
            var report = try MirrorReport(&reader)
            report.details = try MirrorReport.Details(&reader)
            step = .report(report)
        case .mirror:
            let complete = try reader.revision(atLeast: .zero)
            step = .mirror(
                try reader.versions(ofRegistriesToo: true), completing: complete, leases: try reader.keyLeases())
        case .restart: step = .restart(compacted: try reader.revision(atLeast: .nothingCompacted))
        case .add:
            let complete = try reader.revision(atLeast: .zero)
            step = .add(try reader.versions(), completing: complete)
        case .compact: step = .compact(try reader.revision(atLeast: .initial))
        case .tables: step = .tables(try reader.bytes())
        case .finish:
            let (revision, grace) = (try reader.revision(atLeast: .initial), try reader.varint())
            guard grace <= TimeToLive.millisecondsMax else { throw CommandReader.Malformed() }
            step = .finish(at: revision, leaseGrace: TimeToLive(milliseconds: grace))
        case .abort: step = .abort
        case .rules: step = .rules
        case .fill: step = .fill(try reader.versions(ofRegistriesToo: true), leases: try reader.keyLeases())
        }
        self = .step(attempt: first, number: number, step)
    }
}

extension StoredVersion {
    /// The encoding of a deletion ends after its version number, which is 0.
    fileprivate func encode(to bytes: inout [UInt8]) {
        bytes.appendLengthPrefixed(keyValue.key)
        bytes.appendVarint(UInt64(bitPattern: keyValue.modified.number))
        bytes.appendVarint(UInt64(order))
        bytes.appendVarint(UInt64(bitPattern: keyValue.version))
        guard !isDeletion else { return }
        bytes.appendVarint(UInt64(bitPattern: keyValue.created.number))
        bytes.appendVarint(UInt64(bitPattern: keyValue.lease.rawValue))
        bytes.appendLengthPrefixed(keyValue.value)
    }
}

extension CommandReader {
    /// Reads leases up to the end of the command.
    fileprivate mutating func keyLeases() throws(Malformed) -> [KeyLease] {
        var leases: [KeyLease] = []
        while !cursor.isAtEnd {
            guard leases.count < MigrationStep.versionsMax else { throw Malformed() }
            leases.append(try KeyLease(&self))
        }
        return leases
    }

    fileprivate mutating func versions(ofRegistriesToo: Bool = false) throws(Malformed) -> [StoredVersion] {
        let count = try varint()
        guard count <= MigrationStep.versionsMax else { throw Malformed() }
        var versions: [StoredVersion] = []
        var last: (revision: Revision, order: UInt32) = (.zero, 0)
        for _ in 0..<count {
            var keyValue = KeyValue(key: try bytes(), modified: try revision(atLeast: .initial))
            let order = try uint32()
            keyValue.version = try signed()
            if keyValue.version != 0 {
                (keyValue.created, keyValue.lease) = (Revision(try signed()), LeaseID(try signed()))
                keyValue.value = try bytes()
            }
            let version = StoredVersion(keyValue, order: order)
            guard ofRegistriesToo ? version.isValidInItsKeyspace : version.isValid, last < (keyValue.modified, order)
            else { throw Malformed() }
            last = (keyValue.modified, order)
            versions.append(version)
        }
        return versions
    }
}
