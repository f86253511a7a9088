internal import Synchronization

/// Selects the mutation that is active in this process: none or one.
///
/// It is process-wide because the mutated lines are deep in values whose signatures must not depend on it. Select it before the run.
/// All threads see the same choice and share one hit counter, so a campaign that needs the hits of each run executes one run at a time
/// per process.
public enum MutationChoice {
    /// Activates `mutation`, or none, and resets the hits. `withoutMask` also turns off the second defence that hides the mutation,
    /// its mask, if it has one.
    public static func choose(_ mutation: Mutation?, withoutMask: Bool = false) {
        chosen.store(mutation?.rawValue ?? 0, ordering: .relaxed)
        isMaskOff.store(withoutMask, ordering: .relaxed)
        hitCount.store(0, ordering: .relaxed)
    }

    /// The active mutation, if there is one.
    public static var mutation: Mutation? { Mutation(rawValue: chosen.load(ordering: .relaxed)) }

    /// How often the mutated line has run since the mutation was selected.
    public static var hits: UInt64 { hitCount.load(ordering: .relaxed) }
}

// Global constants, because they need no lock for initialization: a check costs one load and one comparison.
private let chosen = Atomic<UInt16>(0)
private let isMaskOff = Atomic<Bool>(false)
private let hitCount = Atomic<UInt64>(0)

/// Whether `mutation` is active. Call it only where the result changes the behaviour: true means that the mutated line runs, and counts a hit.
public func hasMutation(_ mutation: Mutation) -> Bool {
    guard chosen.load(ordering: .relaxed) == mutation.rawValue else { return false }
    hitCount.wrappingAdd(1, ordering: .relaxed)
    return true
}

/// Whether `mutation` is active and its mask is turned off. Counts no hit, because this is the line of the mask.
public func hasMutationWithoutMask(_ mutation: Mutation) -> Bool {
    chosen.load(ordering: .relaxed) == mutation.rawValue && isMaskOff.load(ordering: .relaxed)
}

/// Whether failed invariants of the cores are ignored, because they are the mask that was turned off.
public func mutationIgnoresInvariants() -> Bool {
    isMaskOff.load(ordering: .relaxed) && MutationChoice.mutation?.isMaskedByInvariants == true
}
