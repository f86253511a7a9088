#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows of the mutations in revoking access.
        var accessRow: Row? {
            switch self {
            case .loginPassesToNamesake: Row("a login works for a new user with its name", seeds: 1_000)
            case .requestIDsPassToNamesake:
                Row("a new user has the request IDs of a deleted one with its name", whole: "revocation", seeds: 40)
            case .anyChangeOutdatesLogins: Row("each change of users or roles ends all logins", seeds: 1_000)
            case .revokedCertificateWorks: Row("a revoked certificate logs in", seeds: 1_000)
            case .newPasswordLeavesCallOpen: Row("a watch outlives its password", whole: "revocation", seeds: 100)
            case .restoreRevivesAccess:
                Row("a restore ignores what later files have taken away", whole: "restore-steps", seeds: 40)
            case .copyNeedsNoLogin: Row("a mirror's copy needs no login", whole: "mirror-steps", seeds: 40)
            case .auditMissesDeletedUser:
                Row("the audit log lacks the deletion of a user", whole: "revocation", seeds: 40)
            default: nil
            }
        }
    }
#endif
