internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI

/// What a call waits for. Each kind has a limit of its own, so that one kind cannot keep the others out.
package enum WaitKind: String, CaseIterable {
    /// Also counts the entries that the member still has to release for calls that have ended.
    case etcdLock = "etcd-lock-waits"
    case lock = "lock-waits"
    case item = "item-waits"
    /// Counts each topic of a subscription.
    case subscription = "subscriptions"
    case revision = "revision-waits"
    /// An erasure, a sweep or a conversion, which take many entries of the log.
    case longWork = "work-waits"

    var limit: Int {
        switch self {
        case .etcdLock, .longWork: 16_384
        case .lock, .item: 100_000
        case .subscription: 200_000
        case .revision: 65_536
        }
    }

    /// The error for a call beyond the limit, or beyond its user's share of it.
    var refusal: RequestError {
        switch self {
        case .etcdLock: RequestError(.resourceExhausted, text("calls that wait for locks and elections"))
        case .lock: RequestError(.resourceExhausted, text("calls that wait for locks"))
        case .item: RequestError(.resourceExhausted, text("calls that wait for items"), .wait)
        case .subscription: RequestError(.resourceExhausted, text("subscribed topics"))
        case .revision, .longWork: RequestError(EtcdError.tooManyRequests)
        }
    }

    private func text(_ subject: String) -> String {
        "holdfast: this member has its maximum of \(limit) \(subject), or this user its share of them; use another member"
    }
}
