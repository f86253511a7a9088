internal import Coordination
internal import MVCC

/// The expected owner of each value after each committed entry: a simple table, computed from the log.
struct ClaimModel {
    private struct Title: Equatable {
        var owner: [UInt8]
        var token: Int64
        var lease: LeaseID
        /// Cluster time; 0 for a claim that does not expire.
        var expires: UInt64 = 0
    }

    private typealias Titles = [ClaimName: Title]

    private enum Obstacle {
        /// Another owner has the value.
        case taken
        /// The releasing client does not own the value.
        case notOwned
        /// The claim depends on a lease that has ended.
        case leaseOver

        var invariant: Invariant {
            switch self {
            case .taken: .u1
            case .notOwned: .u2
            case .leaseOver: .u4
            }
        }
    }

    private var titles: Titles = [:]
    /// How often a value got a new owner.
    private(set) var grants = 0
    /// Whether another claim of its owner leaves a permanent claim as it is.
    var keepsPermanent = false

    // MARK: The log

    /// Applies a command and returns a violation, if there is one. `view` is the store after the entry.
    mutating func record(
        _ command: UniqueCommand, _ outcome: Outcome, leases: Set<LeaseID>, at time: UInt64, _ view: StoreView
    ) -> RegistryModel.Finding? {
        guard case .change(let steps) = command else { return nil }
        titles = titles.filter { $0.value.expires == 0 || $0.value.expires > time }
        var next = titles
        var obstacle: Obstacle?
        for step in steps {
            obstacle = obstacle ?? take(step, leases, at: view.revision.number, time, &next)
        }
        let isDone = if case .success(.registry) = outcome.result { true } else { false }
        if isDone, let obstacle {
            return (obstacle.invariant, "does what is not allowed, \(obstacle): \(steps.map(\.action))")
        }
        if !isDone, obstacle == nil {
            return (.u4, "rejects what nothing is in the way of: \(outcome.result)")
        }
        if isDone {
            grants += next.count { titles[$0.key]?.token != $0.value.token }
            titles = next
        }
        return compare(view, at: time, .u3)
    }

    /// Whether the value is owned with this token.
    func isOwned(_ name: ClaimName, by token: Int64, at time: UInt64) -> Bool {
        titles[name].map { $0.token == token && ($0.expires == 0 || $0.expires > time) } ?? false
    }

    private func take(
        _ step: ClaimStep, _ leases: Set<LeaseID>, at revision: Int64, _ time: UInt64, _ titles: inout Titles
    ) -> Obstacle? {
        let current = titles[step.name]
        let isOwner = current?.owner == step.owner
        switch step.action {
        case .claim(_, let terms, _):
            guard current == nil || isOwner else { return .taken }
            if keepsPermanent, current?.lease == LeaseID.none, current?.expires == 0 { return nil }
            guard terms.lease == .none || leases.contains(terms.lease) else { return .leaseOver }
            titles[step.name] = Title(
                owner: step.owner, token: current?.token ?? revision, lease: terms.lease,
                expires: terms.milliseconds == 0 ? 0 : time + terms.milliseconds * 1_000_000)
        case .claimFree(let others, let terms, let metadata):
            let values = [step.name.value] + others
            guard let free = values.first(where: { titles[ClaimName(step.name.namespace, $0)] == nil }) else {
                return .taken
            }
            var next = step
            next.name.value = free
            next.action = .claim(original: free, terms, metadata: metadata)
            return take(next, leases, at: revision, time, &titles)
        case .rename(let value, let original, let terms, let metadata):
            guard isOwner else { return .notOwned }
            if value != step.name.value { titles[step.name] = nil }
            var next = step
            next.name.value = value
            next.action = .claim(original: original, terms, metadata: metadata)
            return take(next, leases, at: revision, time, &titles)
        case .release:
            guard isOwner else { return .notOwned }
            titles[step.name] = nil
        case .transfer(let receiver):
            guard isOwner else { return .notOwned }
            titles[step.name]?.owner = receiver
            titles[step.name]?.token = revision
        case .confirm, .block, .unblock: break
        }
        return nil
    }

    /// U4: claims end with their leases.
    mutating func end(_ leases: [LeaseID], at time: UInt64, _ view: StoreView) -> RegistryModel.Finding? {
        titles = titles.filter { !leases.contains($0.value.lease) }
        return compare(view, at: time, .u4)
    }

    // MARK: The store

    /// Compares the registry with the table. The registry may keep expired claims for a while.
    private func compare(_ view: StoreView, at time: UInt64, _ invariant: Invariant) -> RegistryModel.Finding? {
        for name in ClaimUser.names {
            let record = view.get(name.claimKey).flatMap(Claim.init)?.record
            let kept = record.flatMap { $0.isOver(at: time) ? nil : $0 }
            let title = titles[name].flatMap { $0.expires == 0 || $0.expires > time ? $0 : nil }
            guard kept?.owner != title?.owner || kept?.token.number != title?.token else { continue }
            func text(_ owner: [UInt8]?) -> String { owner.map { String(decoding: $0, as: UTF8.self) } ?? "no owner" }
            return (invariant, "leaves \(name) with \(text(kept?.owner)), and it is \(text(title?.owner))'s")
        }
        return nil
    }
}
