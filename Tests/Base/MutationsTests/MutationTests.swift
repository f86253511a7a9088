import Testing
import Mutations

/// One serialized suite, because a mutation applies to the whole process.
@Suite(.serialized) struct MutationTests {
    @Test("every mutation has a unique name, and is found by name")
    func names() {
        let rows = Mutation.allCases
        #expect(rows.map(\.id) == rows.map(\.id).sorted { ($0.count, $0) < ($1.count, $1) })
        #expect(rows.allSatisfy { Mutation(id: $0.id) == $0 })
        #expect(
            Mutation(id: "Z01") == .repliesToVoteBeforeDurable && Mutation(id: "Z147") == .appliesConfigurationOnCommit)
        #expect(Mutation(id: "Z1") == nil && Mutation(id: "z21") == nil && Mutation(id: "Z999") == nil)
    }

    @Test("only the chosen mutation is active, and its hits are counted")
    func choice() {
        defer { MutationChoice.choose(nil) }
        MutationChoice.choose(nil)
        #expect(Mutation.allCases.allSatisfy { !hasMutation($0) })
        #expect(MutationChoice.mutation == nil && MutationChoice.hits == 0)

        MutationChoice.choose(.commitsOlderTermsByCount)
        #expect(Mutation.allCases.filter(hasMutation) == [.commitsOlderTermsByCount])
        #expect(hasMutation(.commitsOlderTermsByCount))
        #expect(MutationChoice.mutation == .commitsOlderTermsByCount && MutationChoice.hits == 2)

        MutationChoice.choose(.appliesConfigurationOnCommit)
        #expect(MutationChoice.hits == 0)
        #expect(hasMutation(.appliesConfigurationOnCommit) && !hasMutation(.commitsOlderTermsByCount))
    }

    @Test("a mask is taken away only when that was asked for, and asking is no hit")
    func masks() {
        defer { MutationChoice.choose(nil) }
        MutationChoice.choose(.preVotesDespiteLeader)
        #expect(!hasMutationWithoutMask(.preVotesDespiteLeader))
        MutationChoice.choose(.preVotesDespiteLeader, withoutMask: true)
        #expect(hasMutationWithoutMask(.preVotesDespiteLeader) && !hasMutationWithoutMask(.leadsWithoutQuorum))
        #expect(MutationChoice.hits == 0)
    }

    @Test("invariants are skipped only where they are the mask that was taken away")
    func passedInvariants() {
        defer { MutationChoice.choose(nil) }
        #expect(!mutationIgnoresInvariants())
        for mutation in Mutation.allCases {
            MutationChoice.choose(mutation)
            #expect(!mutationIgnoresInvariants())
        }
        let masked = Mutation.allCases.filter { mutation in
            MutationChoice.choose(mutation, withoutMask: true)
            return mutationIgnoresInvariants()
        }
        #expect(masked.map(\.id) == ["Z03", "Z30", "Z34", "Z64"])
        MutationChoice.choose(.forgetsVoteOnStepDown, withoutMask: true)
        #expect(mutationIgnoresInvariants())
        MutationChoice.choose(.preVotesDespiteLeader, withoutMask: true)
        #expect(!mutationIgnoresInvariants())
    }
}
