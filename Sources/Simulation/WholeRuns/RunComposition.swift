internal import Determinism
internal import Simulation
internal import Workloads

/// What a whole run consists of. Each part is drawn from the stream of its name, so a new one leaves the others as they are.
struct RunComposition: Sendable {
    let plan: OperatorPlan
    /// Whether every second member rejects requests that the others accept.
    let hasUnequalLimits: Bool
    let requestBytesMax: Int?
    let kinds: [WorkloadKind]
    let authenticates: Bool

    init(_ options: RunOptions) {
        plan = OperatorPlan.draw(for: options)
        let isChosen = options.focus.names.contains(RunFeature.unequalLimits.rawValue)
        hasUnequalLimits =
            plan == .nothing && options.profile == .whole
            && (options.focus.names.isEmpty ? options.has(.unequalLimits) : isChosen)
        requestBytesMax = plan == .nothing && !hasUnequalLimits && options.has(.smallRequests) ? 32_768 : nil
        kinds = hasUnequalLimits ? [.unequalLimits, .lease] : Self.kinds(for: plan, options)
        authenticates =
            kinds.contains { $0.type.needsAuthentication } || (plan.keepsUsers && options.has(.authentication))
    }

    private static func kinds(for plan: OperatorPlan, _ options: RunOptions) -> [WorkloadKind] {
        // Tokens and names begin again in a cluster that was rebuilt, and etcd has no registries.
        guard plan != .mirrorOfRebuiltSite, plan != .migration else { return [.journal] }
        // Everything that clients hold rests on leases, and their workload costs little.
        let always: [WorkloadKind] =
            options.profile == .minority ? [.availability] : plan.replacesCluster ? [.journal, .sequence] : [.lease]
        // Some runs have few workloads, and others many.
        var random = options.stream(named: "density")
        let density = options.profile == .minority ? random.within(0...25) : random.within(40...160)
        let drawn = WorkloadKind.all.filter { kind in
            guard kind.percent > 0, fits(kind.type, plan) else { return false }
            guard options.focus.names.isEmpty else { return options.focus.names.contains(kind.name) }
            var random = options.stream(named: kind.name)
            return random.draw(below: 100 * 100) < kind.percent * density
        }
        return drawn + always
    }

    private static func fits(_ type: any Workload.Type, _ plan: OperatorPlan) -> Bool {
        (type.survivesRecovery || !plan.replacesCluster) && !(type.needsNewestLevel && plan == .upgrade)
            // A tiny store has no room for an audit log.
            && !(type == AuditWorkload.self && plan == .fullStore)
    }
}

extension WholeRun {
    /// What a ``Focus`` can name.
    package static var focusNames: [(title: String, names: [String])] {
        let workloads = WorkloadKind.all.filter { $0.percent > 0 } + [.lease]
        return [
            ("workloads", workloads.map(\.name)), ("plans", OperatorPlan.allCases.map(\.rawValue)),
            ("features", RunFeature.allCases.map(\.rawValue)),
            ("faults of a minority", MinorityFault.allCases.map(\.rawValue)),
        ]
    }
}
