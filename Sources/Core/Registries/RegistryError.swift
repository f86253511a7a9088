/// Why an entry had no effect, for commands that etcd's API does not have. It depends only on the log, so it is the same on every member.
public struct RegistryError: Error, Hashable, Sendable {
    /// Error names on which clients can rely. Numbers are never reused.
    public enum Code: UInt8, CaseIterable, Hashable, Sendable {
        /// The request ID was used for a different request.
        case operationMismatch = 1
        /// The result of the request is no longer stored: it may have been executed or not.
        case operationForgotten = 2
        /// The request was abandoned before it was executed, and will not be executed.
        case operationAbandoned = 3
        /// The fencing token is no longer valid, or never was.
        case staleToken = 4
        /// A limit is reached.
        case limit = 5
        /// Nothing with this name exists.
        case notFound = 6
        /// It belongs to another client.
        case taken = 7
        case notOwner = 8
        case expired = 9
        case policyRejected = 10
        case quarantined = 11
        case stalePlan = 12
        /// It already exists, but differs from the request.
        case exists = 13
        /// The requested data existed and has been deleted.
        case offsetGone = 14
        /// The request was prepared with a policy that has been replaced.
        case stalePolicy = 16
        /// The request cannot be executed at the moment, but soon.
        case busy = 17

        public var name: String {
            switch self {
            case .operationMismatch: "OPID_MISMATCH"
            case .operationForgotten: "OPID_FORGOTTEN"
            case .operationAbandoned: "OPID_ABANDONED"
            case .staleToken: "STALE_TOKEN"
            case .limit: "LIMIT"
            case .notFound: "NOT_FOUND"
            case .taken: "TAKEN"
            case .notOwner: "NOT_OWNER"
            case .expired: "EXPIRED"
            case .policyRejected: "POLICY_REJECTED"
            case .quarantined: "QUARANTINED"
            case .stalePlan: "STALE_PLAN"
            case .exists: "EXISTS"
            case .offsetGone: "OFFSET_GONE"
            case .stalePolicy: "STALE_POLICY"
            case .busy: "BUSY"
            }
        }

        /// Whether the error is temporary and says nothing about the request, which can be sent again with the same ID.
        package var isPassing: Bool { self == .stalePolicy || self == .busy }
    }

    public var code: Code
    /// The reason, as a sentence without a full stop. The state stores it with request IDs and hashes it,
    /// so the text of a reason must be the same in all releases and never changes. Members show users the clearer text of `StoredReason` in the
    /// module Server.
    public var reason: String
    /// The current number, if there is one: the valid token, the revision since which something is taken, or the limit.
    public var current: Int64
    /// The part of the request that caused the error, counted from 1; 0 for the whole request.
    public var part = 0
    /// The errors of other parts, if the request had several.
    public var others: [RegistryError] = []

    public init(_ code: Code, _ reason: String, current: Int64 = 0) {
        self.code = code
        self.reason = reason
        self.current = current
    }

    /// Whether the write would exceed a quota of keys or bytes.
    public var isOverQuota: Bool { code == .limit && reason.hasPrefix("the quota of ") }
}
