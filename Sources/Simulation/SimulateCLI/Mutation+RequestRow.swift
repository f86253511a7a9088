#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows for additions, keys with a TTL, request IDs without an expiry, and several claims.
        var requestRow: Row? {
            switch self {
            case .additionIgnoresMinimum:
                Row("a subtraction takes a counter below its minimum", whole: "library-calls", seeds: 20)
            case .leaseOutlivesItsKey:
                Row("a key with a TTL leaves its lease behind when it is replaced", whole: "request-id", seeds: 20)
            case .requestIDNeedsItsExpiry:
                Row("a request ID counts as new with a later expiry", whole: "request-id", seeds: 20)
            case .claimsOmitWrites:
                Row("a sign-up claims its names, and writes no account", whole: "request-id", seeds: 20)
            default: nil
            }
        }
    }
#endif
