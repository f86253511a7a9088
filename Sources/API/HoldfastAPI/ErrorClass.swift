package import EtcdAPI

/// What a client does about an error: retry, wait, split or give up. A cause may follow after a slash.
///
/// A member sends it in the trailer `holdfast-class`.
package enum ErrorClass: String, Sendable, CaseIterable {
    /// The same request may succeed a moment later, or at another member.
    case retry
    /// The member has declined the request, because it cannot serve, or is slow.
    case memberUnable = "retry/unable"
    case memberSlow = "retry/slow"
    /// The auth token is missing or no longer valid.
    case logIn = "retry/login"

    /// A limit is reached that ends by itself, or when an operator acts.
    case wait
    case diskFull = "wait/disk"
    case noSpace = "wait/space"
    case corrupt = "wait/corrupt"
    /// A smaller response may get its memory now.
    case noMemory = "wait/memory"
    case quota = "wait/quota"
    case writeRate = "wait/rate"

    /// The request has too many parts, or it or its response takes too much memory.
    case split
    /// The request has too many bytes.
    case tooLarge = "split/bytes"

    /// The same request gets the same error, unless the data or the settings change.
    case giveUp = "give-up"
    /// The cluster's feature level is too low, or the member does not know the method.
    case featureLevel = "give-up/level"
    /// The cluster's data does not continue what the client has read.
    case otherHistory = "give-up/history"
    /// A restore or a takeover may have lost some of what the client has read.
    case restored = "give-up/restored"
    /// The member belongs to another cluster than the client.
    case otherCluster = "give-up/cluster"

    package static let field = "holdfast-class"

    /// A later release may add causes. Only their first word counts then.
    package init(text: String) {
        self = Self(rawValue: text) ?? Self(rawValue: String(text.prefix { $0 != "/" })) ?? .giveUp
    }

    /// The class of an error about which only its gRPC status code is known.
    package init(statusCode: Int) {
        // Canceled, DeadlineExceeded, Aborted, Internal and Unavailable.
        self = [1, 4, 10, 13, 14].contains(statusCode) ? .retry : .giveUp
    }

    package init(_ error: EtcdError) {
        self =
            switch error {
            case .noLeader: .memberUnable
            case .tooManyRequests, .notSupportedForLearner: .retry
            case .invalidAuthToken, .authOldRevision, .userEmpty: .logIn
            case .noSpace: .noSpace
            case .corrupt: .corrupt
            case .tooManyOperations: .split
            case .requestTooLarge: .tooLarge
            default: Self(statusCode: Int(error.code.rawValue))
            }
    }

    /// The class without its cause.
    package var action: Self { Self(text: String(rawValue.prefix { $0 != "/" })) }
}

/// The trailer that says that this attempt was not applied, although another with the same request ID may have been.
package enum AttemptOutcome {
    package static let field = "holdfast-attempt"
}
