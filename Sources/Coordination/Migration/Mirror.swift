internal import Bytes
public import MVCC

/// What `holdfast mirror` reports about once a second.
public struct MirrorReport: Hashable, Sendable {
    /// The prefix of the keys that are mirrored; empty for all keys and the registries.
    public var prefix: [UInt8]
    /// The latest revision of the source that is known.
    public var sourceRevision: Revision
    /// The copy has every write that the source had acknowledged this long ago.
    public var lagMilliseconds: UInt32

    public init(prefix: [UInt8], sourceRevision: Revision, lagMilliseconds: UInt32) {
        self.prefix = prefix
        self.sourceRevision = sourceRevision
        self.lagMilliseconds = lagMilliseconds
    }

    func encode(to bytes: inout [UInt8]) {
        bytes.appendLengthPrefixed(prefix)
        bytes.appendVarint(UInt64(bitPattern: sourceRevision.number))
        bytes.appendVarint(UInt64(lagMilliseconds))
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(
            prefix: try reader.bytes(), sourceRevision: try reader.revision(atLeast: .zero),
            lagMilliseconds: try reader.uint32())
    }
}

/// The last report of a mirror, and the cluster time of its entry.
public struct MirrorState: Hashable, Sendable {
    public let report: MirrorReport
    let reportedAt: UInt64

    init(_ report: MirrorReport, at time: UInt64) { (self.report, reportedAt) = (report, time) }

    /// How far behind the copy is at this cluster time. It grows while no report arrives.
    public func lagMilliseconds(at time: UInt64) -> UInt64 {
        UInt64(report.lagMilliseconds) + (time - min(time, reportedAt)) / 1_000_000
    }

    func encode(to bytes: inout [UInt8]) {
        report.encode(to: &bytes)
        bytes.appendVarint(reportedAt)
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(try MirrorReport(&reader), at: try reader.varint())
    }
}

extension CoordinationState {
    /// Opens a mirror to clients. Repeating it changes nothing.
    mutating func takeOver(from source: UInt64) throws(RegistryError) {
        if case .finished(source, _) = migration { return }
        guard case .copying(let copy) = migration, copy.mirror != nil, copy.source == source else {
            throw RegistryError(.notFound, "this cluster is not a mirror of cluster \(String(source, radix: 16))")
        }
        let (complete, view) = (copy.complete, copy.view)
        guard complete > .zero, view.revision <= complete.next,
            complete.number <= VersionedStore.revisionMax - Self.restoreRaiseMin
        else { throw RegistryError(.stalePlan, "the mirror has no complete copy yet") }
        let raised = Revision(complete.number + Self.restoreRaiseMin)
        let whole = Self.withoutChanges(after: complete, view)
        let leased = whole.leasedKeys()
        let ended = leased.leases.flatMap(leased.keys(of:)).sorted(by: KeyRange.precedes)
        replaceStore(with: VersionedStore(goingOnFrom: whole, at: raised, deleting: ended).view)
        // The source's counters are not mirrored. They rise more slowly than by 2⁴⁰, and each restore has raised them with the revision.
        let floor =
            UInt64(raised.number + Self.restoreRaiseMin) / UInt64(Self.restoreRaiseMin) * UInt64(Self.restoreRaiseMin)
        leases = LeaseTable(grants: max(leases.grants, floor))
        operations.issued = max(operations.issued, floor)
        migration = .finished(source: source, revision: complete)
    }

    /// Undoes the first part of a revision that was too large for one step, and whose rest has not arrived.
    private static func withoutChanges(after complete: Revision, _ view: StoreView) -> StoreView {
        guard view.revision > complete else { return view }
        var (deleted, restored): ([[UInt8]], [PutOperation]) = ([], [])
        let changed = [[1], SystemKeyspace.prefix].flatMap { view.changedKeys(at: complete.next, ofKeysLike: $0) }
        for key in Set(changed).sorted(by: KeyRange.precedes) {
            let before = view.versions(of: key, through: complete, atMost: 1).first
            if let before, before.version != 0, before.lease == .none {
                restored.append(PutOperation(key: key, value: before.value))
            } else {
                deleted.append(key)
            }
        }
        var (store, unlimited) = (VersionedStore(view), Int.max)
        _ = store.delete(deleted, putting: restored, budget: &unlimited)
        return store.view
    }
}
