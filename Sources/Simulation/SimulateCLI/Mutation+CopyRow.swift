#if Mutations
    internal import Mutations

    extension Mutation {
        /// The rows for leases and access in copies, and for the verification of copies.
        var copyRow: Row? {
            switch self {
            case .takeoverDropsKeysWithTTL:
                Row("a takeover deletes the keys with a TTL", whole: "mirror,request-id", seeds: 20)
            case .restoreDropsKeysWithTTL:
                Row("a restore deletes the keys with a TTL", whole: "backup,request-id", seeds: 20)
            case .mirrorKeepsFirstLeaseOfKey:
                Row("a mirror misses the TTL of a key that is written again", whole: "mirror-steps", seeds: 20)
            case .endedKeyLeaseIsUnknown:
                Row("a mirror misses the TTL of a version that is replaced", whole: "mirror-steps", seeds: 40)
            case .takeoverRestartsTTL: Row("a takeover gives keys their full TTL", whole: "mirror-steps", seeds: 20)
            case .mirrorVerifyReadsNewestKeys:
                Row("`mirror verify` takes the lag for a difference", whole: "mirror-steps", seeds: 20)
            case .mirrorVerifyStopsAtFirstPage:
                Row("`mirror verify` compares only one page", whole: "mirror-steps,small-slices", seeds: 20)
            case .feedVerifyReportsLaterChanges:
                Row("`feed verify` takes later changes for differences", whole: "commands", seeds: 100)
            case .feedVerifyIgnoresValues: Row("`feed verify` compares no values", whole: "commands", seeds: 100)
            case .movedLeaseExpiresBesideEtcd:
                Row("a moved lease expires while etcd may renew it", whole: "migrate-steps", seeds: 20)
            case .undoIgnoresLease: Row("`undo` misses that a key has got a lease", whole: "undo-steps", seeds: 8)
            case .relaysShareConsumer:
                Row("the consumer of a relay does not name its destination", whole: "relay-steps", seeds: 20)
            case .takeoverKeepsRevokedAccess:
                Row("a takeover keeps access that was revoked in the lag", whole: "mirror-steps", seeds: 60)
            default: nil
            }
        }
    }
#endif
