#if Mutations
    internal import Mutations
    internal import Simulation

    extension Mutation {
        /// What a mutation does, the runs that detect it, and how many of their seeds must be enough. A budget of 0 says that no known run does.
        struct Row {
            private var row: MutationRow
            private var hasMask = false
            private var isHidden = false

            /// For runs of the cores. A mask is a second defence, so the mutation runs with it and without it; `hiddenBy` is one that hides it always.
            init(_ text: String, seeds: UInt64, mask: String? = nil, hiddenBy: String? = nil) {
                row = MutationRow(ChosenMutation(""), text: text, budget: seeds)
                (hasMask, isHidden) = (mask != nil || hiddenBy != nil, hiddenBy != nil)
            }

            init(_ text: String, whole focus: String, seeds: UInt64) {
                self.init(text, seeds: seeds)
                (row.profile, row.focus) = (.whole, Focus(focus.split(separator: ",").map(String.init)))
            }

            init(_ text: String, minority focus: String, seeds: UInt64) {
                self.init(text, whole: focus, seeds: seeds)
                row.profile = .minority
            }

            func variants(of mutation: Mutation) -> [MutationRow] {
                ((isHidden ? [] : [false]) + (hasMask ? [true] : [])).map { isUnmasked in
                    var variant = row
                    variant.mutation = ChosenMutation(mutation.id, isUnmasked: isUnmasked)
                    return variant
                }
            }
        }
    }
#endif
