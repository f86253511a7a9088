package import Coordination
package import LinuxSystem
internal import MVCC

/// How much of its history a state has deleted. A member's files need a rewrite when this has changed since the last
/// one.
package struct CompactionMark: Equatable, Sendable {
    /// The compacted revisions of users' keys and of the registries; 0 if nothing was compacted.
    package var keys: Int64 = 0
    var registries: Int64 = 0
    /// The index of the last erasure; 0 if there was none.
    package var erasure: UInt64 = 0
}

extension CompactionMark {
    package init(_ state: CoordinationState) {
        let view = if case .copying(let copy) = state.migration { copy.view } else { state.view }
        // The revisions before that of a new cluster count as compacted, but had no values.
        let empty = state.isMigrating ? .initial : state.history.foundingRevision ?? .initial
        let floors = [view.compacted, view.changesFloor(ofKeysLike: SystemKeyspace.prefix)].map {
            $0 > empty ? $0.number : 0
        }
        self.init(keys: floors[0], registries: floors[1], erasure: state.lastErasure?.index ?? 0)
    }
}

/// What a member's last rewrite has covered, and when the next one is due. Times are seconds since 1970.
///
/// The files do not show this themselves, because a recycled segment has bytes of unknown age. A lost record costs one more rewrite.
package struct RewriteRecord: Equatable, Sendable {
    static let fileName = "rewritten"
    /// Each member has a turn once in this time, and the members divide it among them.
    private static let period: Int64 = 12 * 3_600
    /// Compactions often come in a row, and one rewrite covers them all.
    private static let delayMin: Int64 = 3_600

    package let storeID: UInt64
    /// The mark of the state when the last rewrite began.
    package private(set) var covered = CompactionMark()
    /// Since when the files have had compacted data; nil if none is known.
    package private(set) var waitingSince: Int64?

    package init(storeID: UInt64, covered: CompactionMark = CompactionMark()) {
        (self.storeID, self.covered) = (storeID, covered)
    }

    /// Starts the wait for a rewrite if the mark has changed. Only a rewrite ends the wait, because a member that
    /// starts replays earlier marks.
    ///
    /// - Parameter erasedAt: the time of the last erasure. It counts even if this member was down then.
    package mutating func note(_ current: CompactionMark, erasedAt: Int64?, now: Int64) {
        guard current != covered else { return }
        waitingSince = min(now, waitingSince ?? now, current.erasure == covered.erasure ? now : erasedAt ?? now)
    }

    /// The next turn of the member at this position among the members; nil if it has nothing to erase.
    package func dueTime(position: Int, of count: Int) -> Int64? {
        guard let waitingSince else { return nil }
        let offset = Self.period * Int64(position) / Int64(max(count, 1))
        let earliest = waitingSince + Self.delayMin
        return earliest + ((offset - earliest) % Self.period + Self.period) % Self.period
    }
}

/// The file has one line: store ID, the three numbers of the mark, and the time or 0.
extension RewriteRecord {
    var text: String { "\(storeID) \(covered.keys) \(covered.registries) \(covered.erasure) \(waitingSince ?? 0)\n" }

    /// Text that is invalid, or of another directory, means that there was no rewrite.
    init(storeID: UInt64, text: String) {
        self.init(storeID: storeID)
        let numbers = text.dropLast().split(separator: " ").compactMap { UInt64($0) }
        guard text.last == "\n", numbers.count == 5, numbers[0] == storeID else { return }
        covered = CompactionMark(
            keys: Int64(clamping: numbers[1]), registries: Int64(clamping: numbers[2]), erasure: numbers[3])
        waitingSince = numbers[4] == 0 ? nil : Int64(min(numbers[4], 1 << 40))
    }

    package init(storeID: UInt64, in folder: String) {
        let bytes = try? Directory.open(folder).open(Self.fileName, .read).readAll(bytesMax: 256)
        self.init(storeID: storeID, text: String(decoding: bytes ?? [], as: UTF8.self))
    }

    package func store(in folder: String) throws(SystemError) {
        try Directory.open(folder).replace(Self.fileName, with: Array(text.utf8), by: Self.fileName + ".new")
    }
}
