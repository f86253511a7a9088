internal import Bytes
public import MVCC
internal import OldRules

/// What `holdfast mirror` reports about once a second.
public struct MirrorReport: Hashable, Sendable {
    /// The prefix of the keys that are mirrored; empty for all keys and the registries.
    public var prefix: [UInt8]
    /// The latest revision of the source that is known.
    public var sourceRevision: Revision
    /// The copy has every write that the source had acknowledged this long ago.
    public var lagMilliseconds: UInt32
    /// The member that proposes the report adds these, from feature level 5 on.
    public var details: Details?

    public struct Details: Hashable, Sendable {
        /// The ``ClusterHistory/id`` of the source; 0 if it has none.
        public var sourceHistory: UInt64
        /// The cluster time of the source in milliseconds; 0 if it has none.
        public var sourceMilliseconds: UInt64
        /// The copy has every write that was acknowledged before this time of day. Cluster time stands still in an outage, and this does not.
        public var completeUnixMilliseconds: UInt64
        /// From feature level 6 on.
        public var sourceBookmark: Cursor?
        /// The ``ClusterHistory/longestHoldMilliseconds`` of the source. From feature level 7 on.
        public var longestHoldMilliseconds: UInt64 = 0

        public init(sourceHistory: UInt64, sourceMilliseconds: UInt64, completeUnixMilliseconds: UInt64) {
            self.sourceHistory = sourceHistory
            self.sourceMilliseconds = sourceMilliseconds
            self.completeUnixMilliseconds = completeUnixMilliseconds
        }

        /// The details must come last in their command or section, because their final fields are optional.
        func encode(to bytes: inout [UInt8]) {
            for field in [sourceHistory, sourceMilliseconds, completeUnixMilliseconds] { bytes.appendVarint(field) }
            guard let sourceBookmark else { return }
            bytes.appendLengthPrefixed(Array(sourceBookmark.text.utf8))
            if longestHoldMilliseconds > 0 { bytes.appendVarint(longestHoldMilliseconds) }
        }

        init?(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
            guard !reader.cursor.isAtEnd else { return nil }
            self.init(
                sourceHistory: try reader.varint(), sourceMilliseconds: try reader.varint(),
                completeUnixMilliseconds: try reader.varint())
            guard !reader.cursor.isAtEnd else { return }
            sourceBookmark = Cursor(String(decoding: try reader.bytes(), as: UTF8.self))
            guard sourceBookmark != nil else { throw CommandReader.Malformed() }
            guard !reader.cursor.isAtEnd else { return }
            longestHoldMilliseconds = try reader.varint()
            guard longestHoldMilliseconds > 0 else { throw CommandReader.Malformed() }
        }
    }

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
    public private(set) var report: MirrorReport
    let reportedAt: UInt64

    init(_ report: MirrorReport, at time: UInt64) { (self.report, reportedAt) = (report, time) }

    /// The state after a report about a new copy. A takeover would use the old copy, so the lag remains that of the old one.
    func aged(by report: MirrorReport, at time: UInt64) -> MirrorState {
        var aged = report
        aged.lagMilliseconds = UInt32(clamping: UInt64(self.report.lagMilliseconds) + silentMilliseconds(at: time) + 1)
        if let details = self.report.details {
            aged.details?.completeUnixMilliseconds = details.completeUnixMilliseconds
        }
        return MirrorState(aged, at: time)
    }

    /// For how long `holdfast mirror start` has sent nothing. It reports only while it reaches the first site.
    public func silentMilliseconds(at time: UInt64) -> UInt64 { (time - min(time, reportedAt)) / 1_000_000 }

    /// How far behind the copy is at this cluster time and time of day. It grows while no report arrives.
    public func lagMilliseconds(at time: UInt64, unixNanoseconds: UInt64) -> UInt64 {
        let counted = UInt64(report.lagMilliseconds) + silentMilliseconds(at: time)
        let now = unixNanoseconds / 1_000_000
        return max(counted, now - min(now, report.details?.completeUnixMilliseconds ?? now))
    }

    func encode(to bytes: inout [UInt8]) {
        report.encode(to: &bytes)
        bytes.appendVarint(reportedAt)
        report.details?.encode(to: &bytes)
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init(try MirrorReport(&reader), at: try reader.varint())
        report.details = try MirrorReport.Details(&reader)
    }
}

extension CoordinationState {
    /// Opens a mirror to clients. A retry changes nothing.
    mutating func takeOver(from source: UInt64, at place: Place) throws(RegistryError) {
        if case .finished(source, _) = migration { return }
        guard case .copying(let copy) = migration, let mirror = copy.mirror, copy.source == source else {
            throw RegistryError(.notFound, "this cluster is not a mirror of cluster \(String(source, radix: 16))")
        }
        let (complete, view) = (copy.complete, copy.view)
        guard complete > .zero, view.revision <= complete.next,
            complete.number <= VersionedStore.revisionMax - RevisionJumps.restoreRaiseMin
        else { throw RegistryError(.stalePlan, "the mirror has no complete copy yet") }
        // A revision that was too large for one step may have arrived in part.
        let whole =
            view.revision <= complete
            ? view : allows(.takeoverKeepsRevisions) ? view.undoingLastRevision() : withOldValues(of: complete, view)
        var new = NewHistory(keys: whole, rules: copy.rules(forTakeoverOf: auth))
        migration = .finished(source: source, revision: complete)
        guard allows(.takeoverHistory) else { return takeOverAtLevel4(new.keys, complete) }
        if let theirs = mirror.report.details?.sourceMilliseconds, theirs > 0, theirs < mirror.reportedAt / 1_000_000 {
            new.clocks = (theirs * 1_000_000, mirror.reportedAt)
        }
        if allows(.oneLock) { new.recoveryMilliseconds = mirror.report.details?.longestHoldMilliseconds ?? 0 }
        if allows(.keyCommands) { continueLeases(in: &new, after: mirror.report, at: time(at: place)) }
        if allows(.takeoverAncestors), let source = mirror.report.details?.sourceBookmark {
            history.ancestors = .takingOver(from: source, at: complete)
        }
        // Postponing may take a revision.
        let afterPostponing = new.keys.revision.number + 2
        new.raisedTo = Revision(max(complete.number + max(Self.firstRaise(of: complete), 4), afterPostponing))
        begin(new, at: time(at: place))
        chooseFirstRevision(at: place)
    }
}
