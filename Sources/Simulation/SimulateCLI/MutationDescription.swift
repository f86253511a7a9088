#if Mutations
    internal import Mutations
    internal import Simulation

    extension Mutation {
        /// A mutation's description, the runs that detect it, and the number of seeds within which they must. A budget
        /// of 0 means that no known run detects it.
        struct Row {
            private var row: MutationRow
            private var hasMask = false
            private var isHidden = false

            /// For runs of the cores. A *mask* is a second defence that can hide the mutation, which then runs with and
            /// without it. `hiddenBy` names a mask that always hides it.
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
