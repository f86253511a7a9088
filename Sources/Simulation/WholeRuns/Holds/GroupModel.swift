internal import Coordination
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Simulation

/// A partition group at one revision of the model. It shares no code with the client's table.
struct GroupModel {
    struct Member {
        let record: Coordination.PartitionMember
        let lease: MVCC.LeaseID

        var name: String { String(decoding: record.name, as: UTF8.self) }

        var shown: (Holdfast.PartitionMember, isAway: Bool) {
            let zone = String(decoding: record.zone, as: UTF8.self)
            return (.init(name, metadata: Value(record.metadata), zone: zone, weight: record.weight), record.isAway)
        }
    }

    struct Place {
        /// The owning worker; 0 if there is none, or if it has left.
        var owner: Int64
        var next: Int64
        var epoch: Int64
        var isRecalled: Bool
        var shape: PartitionShapeMessage?
    }

    let settings: Coordination.PartitionSettings
    private(set) var members: [Int64: Member] = [:]
    private(set) var places: [Place] = []
    private(set) var decision: Coordination.PartitionDecision?

    static func prefix(of name: String) -> [UInt8] { Coordination.PartitionGroup.prefix + Array("\(name)/".utf8) }

    static func settings(of name: String, at revision: Int64, _ history: CommittedHistory)
        -> Coordination.PartitionSettings?
    {
        history.keys[prefix(of: name) + Array("settings".utf8), at: revision].flatMap { .init($0.value) }
    }

    /// Nil if the group does not exist.
    init?(_ name: String, at revision: Int64, _ history: CommittedHistory) {
        guard let settings = Self.settings(of: name, at: revision, history) else { return nil }
        self.settings = settings
        func stored(_ part: String) -> [MVCC.KeyValue] {
            history.keys.list(.prefix(Self.prefix(of: name) + Array(part.utf8)), at: revision)
        }
        decision = stored("decision").first.flatMap { .init($0.value) }
        for entry in stored("member/") {
            let number = entry.key.suffix(8).reduce(Int64(0)) { $0 << 8 | Int64($1) }
            members[number] = Coordination.PartitionMember(entry.value).map { Member(record: $0, lease: entry.lease) }
        }
        let present = Set(members.keys)
        for block in stored("table/").compactMap({ try? PartitionBlockMessage(decoding: $0.value) }) {
            for index in 0..<Int(block.count) {
                func value(_ list: [Int64]) -> Int64 { list.isEmpty ? 0 : list[index] }
                func member(_ list: [Int64]) -> Int64 { present.contains(value(list)) ? value(list) : 0 }
                places.append(
                    Place(
                        owner: member(block.owners), next: member(block.next), epoch: value(block.epochs),
                        isRecalled: value(block.recalled) != 0,
                        shape: block.shapes.first { $0.partition == block.first + UInt32(index) }))
            }
        }
    }

    /// The partition's key range; nil for a number that a merge has left unused.
    func range(of number: Int) -> (base: Int, start: [UInt8], end: [UInt8])? {
        guard let shape = places[number].shape else { return (number, [], []) }
        return shape.isUnused ? nil : (Int(shape.base), shape.start, shape.end)
    }

    /// Whether the group routes keys. A consumer group does so only if it has recorded its key. Consumers of 0.3.0 are
    /// recognised by the topic's name in the note or their metadata.
    private var routesKeys: Bool {
        settings.consumers.map { !$0.key.isEmpty }
            ?? ([settings.note] + members.values.map(\.record.metadata)).allSatisfy {
                $0.firstRange(of: "consumer group of topic ".utf8) == nil
            }
    }

    func partition(of key: Key) -> Int? {
        let (base, position) = (settings.partition(of: key.bytes), Key(settings.position(of: key.bytes)))
        return places.indices.first { number in
            guard let range = range(of: number) else { return false }
            return range.base == base && Key(range.start) <= position
                && (range.end.isEmpty || position < Key(range.end))
        }
    }

    func has(_ shown: Holdfast.PartitionRange?, of number: Int) -> Bool {
        guard let shown, let range = range(of: number) else { return shown == nil && range(of: number) == nil }
        return (shown.base, shown.start.bytes) == (range.base, range.start)
            && shown.end?.bytes == (range.end.isEmpty ? nil : range.end)
    }

    /// How the client's table differs from the model; nil if it does not.
    ///
    /// - Parameter key: a key to look up in both.
    func difference(of table: PartitionTable, _ key: Key) -> String? {
        let expected = members.sorted { $0.key < $1.key }.map(\.value.shown)
        let found = table.members.map {
            (Holdfast.PartitionMember($0.name, metadata: $0.metadata, zone: $0.zone, weight: $0.weight), $0.isAway)
        }
        guard found.elementsEqual(expected, by: { $0.0 == $1.0 && $0.1 == $1.isAway }) else {
            return "the members \(table.members)"
        }
        guard (try? table.settings)?.fields == settings.fields else {
            return "the settings \(try? table.settings, default: "")"
        }
        guard table.count == places.count, table.numbers == places.indices.filter({ range(of: $0) != nil }) else {
            return "the partitions \(table.numbers)"
        }
        for (number, place) in places.enumerated()
        where !has(table[number], as: place) || !has(table.range(of: number), of: number) {
            return "partition \(number) as \(table[number]), and not as \(place)"
        }
        guard table.routesKeys == routesKeys else { return "that it routes keys: \(table.routesKeys)" }
        let own = routesKeys ? partition(of: key) : nil
        guard !routesKeys || table.partition(of: key) == own,
            table.owner(of: key)?.name == own.flatMap({ members[places[$0].owner]?.name })
        else { return "key \(key) in partition \(table.partition(of: key))" }
        let decided = table.decision.map {
            "\($0.verdict.rawValue) \($0.plan) \(Array($0.note.utf8)) \(Array($0.user.utf8))"
        }
        return decided == decision.map { "\($0.verdict.rawValue) \($0.plan) \($0.note) \($0.user)" }
            ? nil : "the decision \(decided ?? "none")"
    }

    private func has(_ shown: PartitionAssignment, as place: Place) -> Bool {
        (shown.owner, shown.epoch) == (members[place.owner]?.name, place.epoch)
            && shown.nextOwner == (place.next == place.owner ? nil : members[place.next]?.name)
            && (place.owner == 0
                || (shown.isBeingRevoked, shown.isBeingSplit, shown.isBeingMerged)
                    == (place.isRecalled, place.shape?.splitAt.isEmpty == false, place.shape?.isMerging == true))
    }
}

extension Coordination.PartitionSettings {
    /// Each setting as text, to compare them with those of the library.
    var fields: [String: String] {
        func texts(_ list: [[UInt8]]) -> String { "\(list.map { String(decoding: $0, as: UTF8.self) })" }
        return [
            "partitions": "\(partitions)", "boundaries": texts(boundaries), "approval": "\(approval.rawValue)",
            "assignor": "\(assignor == .load ? 0 : assignor.rawValue)", "balance": "\(assignor == .load)",
            "moves": "\(movesMax)", "paused": "\(isPaused)", "cordoned": texts(cordoned), "draining": texts(draining),
            "pins": "\(pins.map { "\($0.first...$0.last) \(String(decoding: $0.member, as: UTF8.self))" })",
            "standbys": "\(standbys)", "note": texts([note]), "splits": "\(splits)", "round": "\(roundSeconds)",
        ]
    }
}

extension Holdfast.PartitionSettings {
    var fields: [String: String] {
        [
            "partitions": "\(partitions)", "boundaries": "\(boundaries.map(\.description))",
            "approval": "\(approval.rawValue)", "assignor": "\(assignor.rawValue)", "balance": "\(balance == .load)",
            "moves": "\(movesMax ?? 0)", "paused": "\(isPaused)", "cordoned": "\(cordoned)", "draining": "\(draining)",
            "pins": "\(pins.map { "\($0.partitions) \($0.member)" })", "standbys": "\(standbys)", "note": "\([note])",
            "splits": "\(splits)", "round": "\(round?.components.seconds ?? 0)",
        ]
    }
}
