internal import Bytes
public import MVCC
internal import Registries

/// Changes that the leader proposes for a group that follows load. The loads themselves never enter the log.
///
/// Each change is valid only for the epoch from which it was planned, so a plan of a former leader does no harm.
public struct LoadPlan: Hashable, Sendable {
    public struct Change: Hashable, Sendable {
        public var partition: PartitionGrant
        /// The worker that gets the partition, or its first part.
        public var to: Revision
        public var cause: LoadCause
        /// The further parts, if it is split.
        public var parts: [PartitionShape.Part] = []
        /// The partition with the following keys, if the two are merged.
        public var merged: PartitionGrant?
    }

    public var changes: [Change] = []

    init(_ changes: [Change] = []) { self.changes = changes }

    /// Nil for bytes that are not a plan.
    init?(_ bytes: [UInt8]) {
        let isRead = bytes.withUnsafeBytes { buffer in
            var reader = CommandReader(cursor: ByteCursor(buffer))
            while !reader.cursor.isAtEnd {
                guard let change = try? Change(&reader) else { return false }
                changes.append(change)
            }
            return true
        }
        guard isRead else { return nil }
    }

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        for change in changes { change.encode(to: &bytes) }
        return bytes
    }

    /// The first changes, as many as fit into this size.
    func prefix(bytesMax: Int) -> Self {
        var bytes: [UInt8] = []
        return Self(
            changes.prefix { change in
                change.encode(to: &bytes)
                return bytes.count <= bytesMax
            })
    }
}

/// The format: partition · epoch · worker · cause · number of parts · their starts and workers · 0, or 1 · partition ·
/// epoch.
extension LoadPlan.Change {
    fileprivate func encode(to bytes: inout [UInt8]) {
        bytes.appendVarint(UInt64(partition.partition))
        bytes.append(signed: partition.epoch.number)
        bytes.append(signed: to.number)
        bytes.appendVarint(cause.number)
        bytes.appendVarint(UInt64(parts.count))
        for part in parts {
            bytes.appendLengthPrefixed(part.start)
            bytes.append(signed: part.next.number)
        }
        bytes.append(merged == nil ? 0 : 1)
        guard let merged else { return }
        bytes.appendVarint(UInt64(merged.partition))
        bytes.append(signed: merged.epoch.number)
    }

    fileprivate init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        partition = PartitionGrant(Int(try reader.uint32()), epoch: Revision(try reader.signed()))
        (to, cause) = (Revision(try reader.signed()), LoadCause(number: try reader.varint()))
        for _ in 0..<(try reader.varint()) {
            parts.append(PartitionShape.Part(start: try reader.bytes(), next: Revision(try reader.signed())))
        }
        guard try reader.flags(1) == 1 else { return }
        merged = PartitionGrant(Int(try reader.uint32()), epoch: Revision(try reader.signed()))
    }
}

extension PartitionGroup {
    /// The changes of a plan that are possible now.
    func possibleChanges(of plan: LoadPlan) -> [LoadPlan.Change] {
        guard settings.assignor == .load, !plan.changes.isEmpty else { return [] }
        let (receivers, pinned, maySplit) = (Set(self.receivers), pinnedBases, maySplit)
        var seen: Set<Int> = []
        func isIdle(_ grant: PartitionGrant) -> Bool {
            guard partitions.indices.contains(grant.partition), seen.insert(grant.partition).inserted else {
                return false
            }
            let partition = partitions[grant.partition]
            return partition.epoch == grant.epoch && partition.next == .zero && receivers.contains(partition.owner)
                && !pinned.contains(range(of: grant.partition).base)
        }
        return plan.changes.filter { change in
            guard isIdle(change.partition), receivers.contains(change.to) else { return false }
            let (range, owner) = (range(of: change.partition.partition), partitions[change.partition.partition].owner)
            if let other = change.merged {
                guard settings.splits, change.parts.isEmpty, isIdle(other) else { return false }
                let following = self.range(of: other.partition)
                return following.base == range.base && !range.end.isEmpty && following.start == range.end
                    && change.to == owner && partitions[other.partition].owner == owner
            }
            guard !change.parts.isEmpty else { return change.to != owner }
            let starts = [range.start] + change.parts.map(\.start)
            let lengths = settings.boundaries.isEmpty ? 8...8 : 1...PartitionLimits.splitKeyBytesMax
            return maySplit && starts.count <= PartitionLimits.partsMax
                && zip(starts, starts.dropFirst()).allSatisfy { $0.lexicographicallyPrecedes($1) }
                && change.parts.allSatisfy {
                    receivers.contains($0.next) && range.contains($0.start) && lengths.contains($0.start.count)
                }
        }
    }

    /// Starts the changes of a plan that are possible now.
    mutating func start(_ plan: LoadPlan) {
        for change in possibleChanges(of: plan) {
            let number = change.partition.partition
            (partitions[number].next, partitions[number].cause) = (change.to, change.cause)
            if let other = change.merged?.partition {
                partitions[number].shape.change = .merge(with: other)
                partitions[other].shape.change = .merge(with: number)
                (partitions[other].next, partitions[other].cause) = (change.to, change.cause)
            } else if !change.parts.isEmpty {
                partitions[number].shape.change = .split(change.parts)
            }
        }
    }

    /// The workers that get partitions.
    var receivers: [Revision] {
        let closed = Set(settings.cordoned + settings.draining)
        return members.filter { !closed.contains($0.name) && !$0.isAway }.map(\.number)
    }

    /// The initial partitions that are pinned to a worker which gets partitions.
    var pinnedBases: Set<Int> {
        let open = Set(members.map(\.name)).subtracting(settings.cordoned + settings.draining)
        return Set(settings.pins.lazy.filter { open.contains($0.member) }.flatMap { $0.first...$0.last })
    }

    var maySplit: Bool { settings.splits && members.allSatisfy(\.knowsRanges) }
}
