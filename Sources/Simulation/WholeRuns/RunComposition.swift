internal import Determinism
package import Simulation
internal import Workloads

/// What a whole run consists of. Each part is drawn from the stream of its name, so a new one leaves the others as they are.
struct RunComposition: Sendable {
    let plan: OperatorPlan
    /// Whether every second member rejects requests that the others accept.
    let hasUnequalLimits: Bool
    let requestBytesMax: Int?
    let kinds: [WorkloadKind]
    let authenticates: Bool
    /// Whether workloads run as a user who is not root.
    let isRestricted: Bool
    /// The most items in a page, a batch or a turn.
    let sliceMax: Int
    /// Nil unless the members compact by themselves.
    let compaction: CompactionSetting?

    init(_ options: RunOptions) {
        plan = OperatorPlan.draw(for: options)
        let isChosen = options.focus.names.contains(RunFeature.unequalLimits.rawValue)
        hasUnequalLimits =
            plan == .nothing && options.profile == .whole
            && (options.focus.names.isEmpty ? options.has(.unequalLimits) : isChosen)
        requestBytesMax = plan == .nothing && !hasUnequalLimits && options.has(.smallRequests) ? 32_768 : nil
        kinds = hasUnequalLimits ? [.unequalLimits, .lease] : Self.kinds(for: plan, options)
        isRestricted = plan.keepsUsers && options.has(.restrictedUser)
        authenticates =
            isRestricted || kinds.contains { $0.type.needsAuthentication }
            || (plan.keepsUsers && options.has(.authentication))
        var random = options.stream(named: "slices")
        sliceMax = options.profile == .whole && options.has(.smallSlices) ? random.pick([1, 2, 3, 8]) : .max
        let hasFeeds = kinds.contains { $0.type == FeedCallWorkload.self }
        random = options.stream(named: "automatic compaction")
        compaction =
            hasFeeds && plan == .nothing && options.profile == .whole ? random.pick(CompactionSetting.allCases) : nil
    }

    private static func kinds(for plan: OperatorPlan, _ options: RunOptions) -> [WorkloadKind] {
        // Locks, elections and partitions all depend on leases, and the lease workload is cheap.
        let always: [WorkloadKind] =
            switch plan {
            case .nothing, .upgrade, .fullStore, .relay, .setBack, .makeMirror:
                options.profile == .minority ? [.availability] : [.lease]
            case .backup, .archive, .mirror: [.journal, .sequence]
            case .mirrorOfRebuiltSite, .migration: [.journal]
            }
        // Some runs have few workloads, and others many.
        var random = options.stream(named: "density")
        let density = options.profile == .minority ? random.within(0...25) : random.within(40...160)
        let drawn = WorkloadKind.simulated.filter { kind in
            guard kind.percent > 0, plan.fits(kind.type) else { return false }
            guard options.focus.names.isEmpty else { return options.focus.names.contains(kind.name) }
            var random = options.stream(named: kind.name)
            return random.draw(below: 100 * 100) < kind.percent * density
        }
        let erases = drawn.contains { $0.type == ErasureWorkload.self }
        return drawn.filter { !erases || ErasureWorkload.company.contains($0.name) } + always
    }
}

extension OperatorPlan {
    fileprivate func fits(_ type: any Workload.Type) -> Bool {
        // The first cluster stands in for etcd, which has no registries.
        if self == .migration { return type == KeyCallWorkload.self }
        if type == ErasureWorkload.self { return self == .nothing }
        // A tiny store has no room for an audit log.
        return (keepsUsers || !type.needsAuthentication) && !(type == AuditWorkload.self && self == .fullStore)
    }
}

extension WorkloadKind {
    /// All workloads, including those that need the model of the cluster.
    static let simulated =
        all + [
            WorkloadKind("key-calls", KeyCallWorkload.self, percent: 45),
            WorkloadKind("registry-calls", RegistryCallWorkload.self, percent: 45),
            WorkloadKind("library-calls", LibraryCallWorkload.self, percent: 25),
            WorkloadKind("feed-calls", FeedCallWorkload.self, percent: 25),
            WorkloadKind("queue-calls", QueueCallWorkload.self, percent: 25),
            WorkloadKind("topic-calls", TopicCallWorkload.self, percent: 22),
            WorkloadKind("watch-calls", WatchCallWorkload.self, percent: 25),
            WorkloadKind("permission-calls", PermissionCallWorkload.self, percent: 15),
            WorkloadKind("hold-calls", HoldWorkload.self, percent: 25),
            WorkloadKind("mixed-locks", MixedLockWorkload.self, percent: 25),
            WorkloadKind("group-calls", GroupWorkload.self, percent: 16),
            WorkloadKind("recipe-calls", RecipeCallWorkload.self, percent: 18),
            WorkloadKind("commands", CommandWorkload.self, percent: 45),
            WorkloadKind("erasure", ErasureWorkload.self, percent: 8),
            WorkloadKind("check", CheckWorkload.self, percent: 8),
            WorkloadKind("program", ProgramWorkload.self, percent: 22),
            WorkloadKind("leftovers", LeftoverWorkload.self, percent: 30),
        ]
}

extension WholeRun {
    /// What a ``Focus`` can name.
    package static var focusNames: [(title: String, names: [String])] {
        let workloads = WorkloadKind.simulated.filter { $0.percent > 0 } + [.lease]
        return [
            ("workloads", workloads.map(\.name)), ("plans", OperatorPlan.allCases.map(\.rawValue)),
            ("scenarios", OperatorScenario.allCases.map(\.rawValue)),
            ("features", RunFeature.allCases.map(\.rawValue)),
            ("faults of a minority", MinorityFault.allCases.map(\.rawValue)),
        ]
    }

    /// Why no run can have all parts of the focus; nil if one can.
    package static func conflict(in focus: Focus) -> String? {
        let plans = focus.named(OperatorPlan.self)
        guard plans.count <= 1 else { return "a run has only one plan" }
        guard let plan = plans.first,
            let kind = WorkloadKind.simulated.first(where: { focus.names.contains($0.name) && !plan.fits($0.type) })
        else { return nil }
        return "the workload \(kind.name) cannot run with the plan \(plan.rawValue)"
    }
}
