public import MVCC

/// A revision, and the history that has made it. A reader stores it with its data, and sends it with its next call.
///
/// Its text is `HISTORY-TIMELINE-REVISION[-ORIGIN]`, the revision in decimal digits and the others in hexadecimal ones.
/// For a server without cursors, such as etcd, clients write `0-CLUSTER-REVISION`.
public struct Cursor: Hashable, Sendable {
    /// The low 32 bits of the history's ID.
    let history: UInt32
    /// The ID of the timeline, or that of the cluster if there is no history.
    let timeline: UInt64
    let revision: Revision
    /// The low 32 bits of the ID of this data's first history.
    var origin: UInt32

    func isOf(history id: UInt64) -> Bool { history == UInt32(truncatingIfNeeded: id) }

    public var text: String {
        var bytes: [UInt8] = []
        appendText(to: &bytes)
        return String(decoding: bytes, as: UTF8.self)
    }

    public static let textBytesMax = 54

    public func appendText(to bytes: inout [UInt8]) {
        func append(_ number: UInt64, radix: UInt64) {
            if number >= radix { append(number / radix, radix: radix) }
            let digit = UInt8(number % radix)
            bytes.append(digit < 10 ? UInt8(ascii: "0") + digit : UInt8(ascii: "a") + digit - 10)
        }
        append(UInt64(history), radix: 16)
        bytes.append(UInt8(ascii: "-"))
        append(timeline, radix: 16)
        bytes.append(UInt8(ascii: "-"))
        append(UInt64(revision.number), radix: 10)
        guard origin != history else { return }
        bytes.append(UInt8(ascii: "-"))
        append(UInt64(origin), radix: 16)
    }
}

extension Cursor {
    public init?(_ text: String) {
        guard let cursor = Array(text.utf8).withUnsafeBytes(Cursor.init(text:)) else { return nil }
        self = cursor
    }

    /// Parses the bytes directly, because each call of Holdfast's clients has a cursor.
    public init?(text: UnsafeRawBufferPointer) {
        var next = 0
        func number(radix: UInt64, digits: Int) -> UInt64? {
            let start = next
            var number: UInt64 = 0
            while next < text.count, text[next] != UInt8(ascii: "-") {
                let byte = text[next]
                let digit = UInt64(
                    byte >= UInt8(ascii: "a") ? byte - UInt8(ascii: "a") + 10 : byte &- UInt8(ascii: "0"))
                guard digit < (byte >= UInt8(ascii: "a") ? radix : 10) else { return nil }
                (number, next) = (number &* radix &+ digit, next &+ 1)
            }
            defer { next += 1 }
            return next > start && next - start <= digits ? number : nil
        }
        guard let history = number(radix: 16, digits: 8), let timeline = number(radix: 16, digits: 16),
            let revision = number(radix: 10, digits: 19).flatMap(Int64.init(exactly:)),
            let origin = next > text.count ? history : number(radix: 16, digits: 8), next > text.count
        else { return nil }
        self.init(history: UInt32(history), timeline: timeline, revision: Revision(revision), origin: UInt32(origin))
    }
}

/// How the state that a cursor names relates to the current state.
public enum Continuity: Hashable, Sendable {
    /// It has led to this state, in the same cluster or through moves.
    case continues
    /// A restore or a takeover may have lost a part of it. All numbers since are new.
    case restored
    /// Its numbers may stand for other data here: the disks were set back, or this is another cluster.
    case diverged
}

/// A member that lags can mistake a cursor of its own history for a foreign one. So a rejection is certain only after a
/// linearizable read.
extension ClusterHistory {
    /// The same in a cluster and in all its restores, moves and takeovers. 0 until the history has an ID.
    public var origin: UInt32 { UInt32(truncatingIfNeeded: dataID != 0 ? dataID : ancestors.first?.id ?? id) }

    /// Nil until the history has an ID.
    public func cursor(at revision: Revision) -> Cursor? {
        guard id != 0 else { return nil }
        return Cursor(
            history: UInt32(truncatingIfNeeded: id), timeline: timelines.id(of: revision), revision: revision,
            origin: origin)
    }
}

extension ClusterHistory {
    /// Whether this history, at `revision`, has all writes that the cursor covers.
    public func hasWrites(through cursor: Cursor, at revision: Revision) -> Bool {
        guard cursor.belongs(to: id) else {
            return ancestors[cursor].map { cursor.revision <= $0.revision && $0.agrees(with: cursor) } ?? false
        }
        return cursor.revision <= revision && timelines.has(cursor.revision, in: cursor.timeline)
    }
}

extension Cursor {
    /// Whether the cursor belongs to the history with this ID. False for ID 0.
    public func belongs(to id: UInt64) -> Bool { id != 0 && isOf(history: id) }
}

extension CoordinationState {
    public func continuity(of cursor: Cursor, clusterID: UInt64) -> Continuity {
        if cursor.belongs(to: history.id) {
            guard cursor.revision <= revision else { return .diverged }
            return history.timelines.has(cursor.revision, in: cursor.timeline) ? .continues : .diverged
        }
        guard cursor.history != 0 else {
            guard succeeds(cursor, clusterID: clusterID), cursor.revision <= revision else { return .diverged }
            let isRaised =
                cursor.revision.number < RevisionJumps.timedRevisionsMin
                && revision.number >= RevisionJumps.timedRevisionsMin
            guard !isRaised else { return .restored }
            // A member of 0.3.0 sends no cursors either.
            return cursor.timeline == clusterID || cursor.revision <= revisionOfEtcd ? .continues : .diverged
        }
        guard let earlier = history.ancestors[cursor], earlier.agrees(with: cursor) else { return .diverged }
        return earlier.isMoved ? .continues : .restored
    }

    /// The last revision that may have come from etcd. Later ones are this cluster's own.
    private var revisionOfEtcd: Revision {
        if case .finished(_, let copied) = migration { return copied }
        return (history.ancestors.first?.timelines ?? history.timelines).start ?? revision
    }

    /// Whether a client of the cursor's cluster belongs here: this is that cluster, or a restore, a move or a takeover of its data.
    public func succeeds(_ cursor: Cursor, clusterID: UInt64) -> Bool {
        guard cursor.history != 0 else {
            if cursor.timeline == clusterID { return true }
            if case .finished(let source, _) = migration { return source == cursor.timeline }
            // etcd's files do not name their cluster. So accept any etcd cluster, unless the data began in a new
            // Holdfast cluster.
            return history.dataID == 0
        }
        if cursor.belongs(to: history.id) || history.ancestors[cursor] != nil { return true }
        // Two restores of the same data do not know each other. The later one has the higher revisions.
        return cursor.origin == history.origin && history.ancestors.endsWithRestore && revision > cursor.revision
    }
}
