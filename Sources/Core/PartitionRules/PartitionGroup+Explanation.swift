internal import MVCC

extension PartitionGroup {
    /// Explains why a partition has its owner, and where it moves, as text for users. `plan` is the plan of the group.
    public func explanation(of partition: Int, by plan: PartitionPlan) -> String {
        let place = partitions[partition]
        guard !place.isUnused else { return "merged into a neighbour; it has no keys" }
        let move = plan.moves.first { $0.partition == partition }
        var text =
            place.owner == .zero ? "no owner" : "owned by \(name(of: place.owner)) since revision \(place.epoch.number)"
        if members.contains(where: { $0.number == place.owner && $0.isAway }) { text += ", which is restarting" }
        if place.next != .zero {
            text += "; \(change(of: place)) \(time(of: place))" + Self.text(of: place.cause, owner: "its owner")
        } else if place.cause != .none {
            text += "; changed last" + Self.text(of: place.cause, owner: "its owner at that time")
        }
        if let move {
            let what =
                move.reason == .split ? "split" : move.reason == .merge ? "merge" : "move to \(name(of: move.to))"
            text += "; planned \(what)\(Self.text(of: move.reason)) waits for approval"
            text += Self.text(of: move.cause, owner: "its owner")
        } else if place.owner == .zero, place.next == .zero {
            text += ", because no worker can take it"
        }
        let range = range(of: partition)
        guard range != PartitionRange(base: partition) else { return text }
        return text + "; it has a part of the keys of the initial partition \(range.base)"
    }

    private func change(of place: Partition) -> String {
        switch place.reshaping {
        case nil: "moves to \(name(of: place.next))"
        case .split(let parts): "is split into \(parts.count + 1) parts"
        case .merge(let other): "is merged with partition \(other)"
        }
    }

    private func time(of place: Partition) -> String {
        if place.isRecalled { return "when \(name(of: place.owner)) releases it" }
        if place.owner == .zero { return "when that is released" }
        return settings.isPaused
            ? "when the group is no longer paused"
            : settings.movesMax == 0
                ? "when that worker is back"
                : "after other partitions, because at most \(settings.movesMax) can move at a time"
    }

    private static func text(of cause: LoadCause, owner: String) -> String {
        switch cause {
        case .none: ""
        case .merge: ", to merge it with a neighbour, because both had little load"
        case .overload(let percent): ", because \(owner) had \(percent) % of its share of the load"
        }
    }

    private static func text(of reason: PartitionMove.Reason) -> String {
        switch reason {
        case .unowned, .load, .split, .merge: ""
        case .draining: " (the owner is being drained)"
        case .pin: " (pinned)"
        case .balance: " (balance)"
        }
    }
}
