internal import Bytes
public import Registries

/// A change of some ``PartitionSettings``. It first clears and removes what it names, and then sets and adds ``values``.
///
/// Its encoding is the message `holdfast.v1.PartitionUpdate`.
public struct PartitionUpdate: Hashable, Sendable {
    /// The settings that can get their default again, by the names of their fields.
    public enum Setting: String, CaseIterable, Sendable {
        case boundaries, assignor, approval, paused, cordoned, draining, pins, standbys, note, split
        case movesMax = "moves_max"
        case roundSeconds = "round_seconds"
        /// Ends ``PartitionSettings/Assignor/load``, with the settings that require it.
        case balance
    }

    /// Settings that have their default here do not change. Workers and pins are added to the lists.
    public private(set) var values = PartitionSettings(partitions: 0)
    public private(set) var cleared: [Setting] = []
    /// Names of workers that leave the lists.
    public private(set) var uncordoned: [[UInt8]] = []
    public private(set) var undrained: [[UInt8]] = []
    public private(set) var unpinned: [[UInt8]] = []

    /// Nil for bytes that are not an update within ``PartitionLimits``.
    public init?(_ bytes: [UInt8]) {
        guard RecordReader.read(bytes, { try read(&$0) }) != nil, values.pins.allSatisfy({ $0.first <= $0.last }),
            values.pins.reduce(0, { $0 + $1.last - $1.first + 1 }) <= PartitionLimits.pinnedMax
        else { return nil }
    }

    private mutating func read(_ reader: inout RecordReader) throws(CommandReader.Malformed) {
        while let (number, field) = try reader.next() {
            switch number {
            case 1:
                var settings = try field.record()
                try values.read(&settings)
                values.consumers = nil
            case 2:
                let name = try field.text()
                guard let setting = Setting.allCases.first(where: { $0.rawValue.utf8.elementsEqual(name) }) else {
                    throw CommandReader.Malformed()
                }
                if !cleared.contains(setting) { cleared.append(setting) }
            case 3: uncordoned.append(try field.text())
            case 4: undrained.append(try field.text())
            case 5: unpinned.append(try field.text())
            default: throw CommandReader.Malformed()
            }
            guard max(uncordoned.count, undrained.count, unpinned.count) <= PartitionLimits.membersMax else {
                throw CommandReader.Malformed()
            }
        }
    }

    var encoded: [UInt8] {
        var bytes: [UInt8] = []
        bytes.append(element: values.encoded, of: 1)
        for setting in cleared { bytes.append(element: Array(setting.rawValue.utf8), of: 2) }
        for name in uncordoned { bytes.append(element: name, of: 3) }
        for name in undrained { bytes.append(element: name, of: 4) }
        for name in unpinned { bytes.append(element: name, of: 5) }
        return bytes
    }

    /// The settings after this change.
    ///
    /// - Parameter old: nil if the group does not exist.
    public func applied(to old: PartitionSettings?) throws(RegistryError) -> PartitionSettings {
        guard old != nil || values.partitions > 0 else {
            throw RegistryError(.notFound, "the group does not exist: to create it, give its number of --partitions")
        }
        var next = old ?? PartitionSettings(partitions: 0)
        try changeAssignor(of: &next)
        func change<Value: Equatable>(_ path: WritableKeyPath<PartitionSettings, Value>, _ setting: Setting?) {
            let isGiven = values[keyPath: path] != PartitionSettings(partitions: 0)[keyPath: path]
            if isGiven || setting.map(cleared.contains) == true { next[keyPath: path] = values[keyPath: path] }
        }
        change(\.partitions, nil)
        change(\.boundaries, .boundaries)
        change(\.approval, .approval)
        change(\.movesMax, .movesMax)
        change(\.isPaused, .paused)
        change(\.standbys, .standbys)
        change(\.note, .note)
        change(\.splits, .split)
        change(\.roundSeconds, .roundSeconds)
        next.cordoned = Self.list(cleared.contains(.cordoned) ? [] : next.cordoned, uncordoned, values.cordoned)
        next.draining = Self.list(cleared.contains(.draining) ? [] : next.draining, undrained, values.draining)
        next.pins = (cleared.contains(.pins) ? [] : remainder(of: next.pins)) + values.pins
        guard next.assignor == .load || !next.splits && next.roundSeconds == 0 else {
            throw RegistryError(.policyRejected, "--split and --round require --balance load")
        }
        guard let checked = PartitionSettings(next.encoded) else {
            throw RegistryError(.policyRejected, PartitionSettings.requirements)
        }
        return checked
    }

    /// Balance and assignor are stored as one setting, so a change of one must not replace the other unless it names that too.
    private func changeAssignor(of next: inout PartitionSettings) throws(RegistryError) {
        if cleared.contains(.balance), next.assignor == .load {
            (next.assignor, next.splits, next.roundSeconds) = (.sticky, false, 0)
        }
        if values.assignor == .load {
            guard [.sticky, .load].contains(next.assignor) || cleared.contains(.assignor) else {
                throw RegistryError(
                    .policyRejected, "--balance load would replace the group's assignor: add --assignor sticky")
            }
            next.assignor = .load
        } else if values.assignor != .sticky || cleared.contains(.assignor) {
            guard next.assignor != .load else {
                throw RegistryError(.policyRejected, "--assignor requires --balance count")
            }
            next.assignor = values.assignor
        }
    }

    private static func list(_ old: [[UInt8]], _ removed: [[UInt8]], _ added: [[UInt8]]) -> [[UInt8]] {
        var (seen, removed) = (Set<[UInt8]>(), Set(removed))
        removed.subtract(added)
        return (old + added).filter { !removed.contains($0) && seen.insert($0).inserted }
    }

    /// The parts of old pins that are neither removed nor pinned anew.
    private func remainder(of pins: [PartitionSettings.Pin]) -> [PartitionSettings.Pin] {
        let (taken, removed) = (Set(values.pins.flatMap { $0.first...$0.last }), Set(unpinned))
        return pins.filter { !removed.contains($0.member) }.flatMap { pin in
            (pin.first..<pin.last + 1).split(whereSeparator: taken.contains).map {
                PartitionSettings.Pin(first: $0.lowerBound, last: $0.upperBound - 1, member: pin.member)
            }
        }
    }
}
