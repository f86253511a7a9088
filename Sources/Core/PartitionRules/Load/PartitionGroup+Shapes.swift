internal import MVCC

/// Splits and merges.
///
///     planned ─► recalled, as for a move ─► released ─► the keys are divided anew ─► granted, each in a new epoch
///
/// Epochs are revisions, so the token for a key rises whichever partition it is in.
extension PartitionGroup {
    public func range(of partition: Int) -> PartitionRange { partitions[partition].range(as: partition) }

    /// The partition to which a key belongs.
    public func partition(of key: [UInt8]) -> Int {
        let (base, position) = (settings.partition(of: key), settings.position(of: key))
        return partitions.indices.dropFirst(settings.partitions).first {
            !partitions[$0].isUnused && range(of: $0).base == base && range(of: $0).contains(position)
        } ?? base
    }

    /// For each initial partition that is split: its partitions, in the order of their keys.
    var splitRanges: [[Int]] {
        var found: [Int: [(start: [UInt8], number: Int)]] = [:]
        for number in partitions.indices where !partitions[number].hasInitialShape {
            if let range = partitions[number].shape.range {
                found[range.base, default: []].append((range.start, number))
            }
        }
        return found.sorted { $0.key < $1.key }.map { _, ranges in
            ranges.sorted { $0.start.lexicographicallyPrecedes($1.start) }.map(\.number)
        }
    }

    /// Whether all workers must know ranges.
    var hasRanges: Bool { excerpt?.hasRanges ?? partitions.contains(where: \.hasRange) }

    /// Cancels the splits and merges whose moves have been cancelled, and executes those whose partitions have been released.
    mutating func reshape() {
        let changing = partitions.indices.filter { partitions[$0].reshaping != nil }
        guard !changing.isEmpty else { return }
        cancelBrokenChanges(of: changing)
        let receivers = Set(receivers)
        for number in changing where partitions[number].owner == .zero {
            switch partitions[number].reshaping {
            case .split(let parts): split(number, parts, receivers)
            case .merge(let other) where partitions[other].owner == .zero: merge(number, other)
            // The other owner will not release its partition soon, so this one must not wait for it.
            case .merge(let other) where !partitions[other].isRecalled:
                partitions[number].shape.change = nil
                partitions[other].stay()
            case .merge, nil: break
            }
        }
    }

    mutating func cancelBrokenChanges(of numbers: [Int]) {
        for number in numbers where partitions[number].next == .zero { partitions[number].stay() }
        for number in numbers {
            guard case .merge(let other) = partitions[number].reshaping,
                !partitions.indices.contains(other) || partitions[other].reshaping != .merge(with: number)
            else { continue }
            partitions[number].shape.change = nil
            if partitions[number].next == partitions[number].owner { partitions[number].stay() }
        }
    }

    private mutating func split(_ number: Int, _ parts: [PartitionShape.Part], _ receivers: Set<Revision>) {
        let whole = range(of: number)
        partitions[number].shape.change = nil
        var free = partitions.indices.dropFirst(settings.partitions).filter { partitions[$0].isUnused }[...]
        guard parts.count <= free.count + PartitionLimits.partitionsMax - partitions.count else { return }
        let ends = parts.map(\.start) + [whole.end]
        partitions[number].shape.range = PartitionRange(base: whole.base, start: whole.start, end: ends[0])
        for (part, end) in zip(parts, ends.dropFirst()) {
            let added = free.popFirst() ?? partitions.count
            if added == partitions.count { partitions.append(Partition()) }
            partitions[added].shape = PartitionShape(
                range: PartitionRange(base: whole.base, start: part.start, end: end))
            partitions[added].next = receivers.contains(part.next) ? part.next : .zero
            partitions[added].cause = partitions[number].cause
        }
    }

    private mutating func merge(_ one: Int, _ other: Int) {
        let isFirst = range(of: one).start.lexicographicallyPrecedes(range(of: other).start)
        let (first, second) = isFirst ? (one, other) : (other, one)
        var range = range(of: first)
        range.end = self.range(of: second).end
        partitions[first].shape = PartitionShape(range: range == PartitionRange(base: first) ? nil : range)
        let epoch = partitions[second].epoch
        partitions[second] = Partition()
        (partitions[second].epoch, partitions[second].shape) = (epoch, PartitionShape(isUnused: true))
    }
}
