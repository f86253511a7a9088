internal import Coordination
internal import Holdfast
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// Each way to create, change and remove a group has exactly its effect on the stored settings.
extension GroupWorkload {
    private typealias Fields = [String: String]

    func configure(_ observed: ObservedClient) async throws {
        let (worker, group) = (observed.worker, observed.client.partitions(of: Self.emptyGroup))
        let ((settings, assigned), start) = (drawSettings(worker), observed.start())
        /// Requires an entry that has changed the settings in this way.
        func expect(_ what: String, _ isMeant: (_ old: Fields?, _ new: Fields?) -> Bool) {
            observed.check(since: start) { history in
                let key = GroupModel.prefix(of: Self.emptyGroup) + Array("settings".utf8)
                let changes = history.changes(of: key, in: start.window.revisions).map { change in
                    [change.previous, change.kind == .put ? change.current : nil]
                        .map { $0.flatMap { Coordination.PartitionSettings($0.value)?.fields } }
                }
                return changes.contains { isMeant($0[0], $0[1]) }
                    ? nil
                    : "\(what) with \(assigned) of \(Self.text(settings.fields)) has made the changes \(changes.map { $0.map(Self.text) })"
            }
        }
        switch worker.draw(below: 10) {
        case 0:
            try await group.remove()
            expect("a removal") { $1 == nil }
        case 1, 2:
            let isPlain = worker.happens(oneIn: 2)
            let isNew = try await isPlain ? group.createIfMissing(partitions: 2) : group.createIfMissing(settings)
            let created = isPlain ? Holdfast.PartitionSettings(partitions: 2) : settings
            guard !isNew else { return expect("a creation") { $0 == nil && $1 == created.fields } }
            observed.check(since: start) { history in
                start.window.revisions.contains { GroupModel.settings(of: Self.emptyGroup, at: $0, history) != nil }
                    ? nil : "a group that is missing is not created"
            }
        case 3, 4:
            let table = try await group.table()
            let old = try table.settings.fields
            try await worker.pause(upTo: .milliseconds(500))
            try await group.configure(settings, replacingThoseOf: table)
            // A group that was removed has no settings that could have changed.
            expect("a replacement") { $0 ?? old == old && $1 == settings.fields }
        default:
            try await group.configure(settings)
            expect("an update") { old, new in
                var expected = old ?? settings.fields
                if old?["balance"] == "true", assigned.contains("balance"), settings.balance == .count {
                    (expected["splits"], expected["round"]) = ("false", "0")
                }
                for name in assigned { expected[name] = settings.fields[name] }
                return new == expected
            }
        }
    }

    private static func text(_ fields: Fields?) -> String {
        fields.map { $0.map { "\($0.key) \($0.value)" }.sorted().joined(separator: ", ") } ?? "no group"
    }

    /// Assigns some settings, also to their defaults. Returns their names.
    private func drawSettings(_ worker: Worker) -> (Holdfast.PartitionSettings, [String]) {
        var (settings, assigned) = (Holdfast.PartitionSettings(partitions: 3), [String]())
        func assign<Setting>(
            _ name: String, _ path: WritableKeyPath<Holdfast.PartitionSettings, Setting>, _ values: [Setting]
        ) {
            guard worker.happens(oneIn: 3) else { return }
            settings[keyPath: path] = worker.pick(values)
            assigned.append(name)
        }
        if worker.happens(oneIn: 3) { assign("boundaries", \.boundaries, [[], ["k150", "k250"]]) }
        assign("approval", \.approval, Holdfast.PartitionSettings.Approval.allCases)
        assign("moves", \.movesMax, [nil, 1, 2])
        assign("paused", \.isPaused, [false, true])
        assign("cordoned", \.cordoned, [[], ["x"], ["y", "z"]])
        assign("draining", \.draining, [[], ["y"], ["x", "z"]])
        assign("pins", \.pins, [[], [.init(0...1, to: "x")], [.init(1...1, to: "y"), .init(2...2, to: "z")]])
        assign("standbys", \.standbys, [0, 1, 2])
        assign("note", \.note, ["", worker.name])
        assign("balance", \.balance, [.count, .load])
        if settings.balance == .load {
            assign("splits", \.splits, [false, true])
            assign("round", \.round, [nil, .seconds(7), .seconds(60)])
            assign("assignor", \.assignor, [.sticky])
        } else {
            assign("assignor", \.assignor, [.sticky] + Holdfast.PartitionSettings.Assignor.allCases)
        }
        return (settings, assigned)
    }
}
