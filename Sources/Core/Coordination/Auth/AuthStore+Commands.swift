public import MVCC

extension AuthStore {
    /// The error if a command is not permitted; nil otherwise. `mayUse` returns whether a user may attach keys to a lease, and end it.
    func rejection(
        of command: Command, by principal: Principal?, mayUse: (LeaseID, RolesOfUser) -> Bool
    ) -> AuthError? {
        guard isEnabled else { return nil }
        switch command.requirement {
        case .membership: return nil
        case .administration: return adminError(principal)
        case .effects:
            return evaluate(principal) { user in
                command.allEffects { effect in user.permits(effect) { mayUse($0, user) } }
            }
        }
    }

    /// The error if the principal may not execute a transaction that only reads.
    public func readError(_ transaction: Transaction, _ principal: Principal?) -> AuthError? {
        evaluate(principal) { user in transaction.allEffects { user.permits($0) } }
    }
}
