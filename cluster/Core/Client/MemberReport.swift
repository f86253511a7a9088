public import EtcdAPI

/// The status of one member, or the reason why it did not respond.
public struct MemberReport: Sendable, Equatable {
    public var name: String
    /// Nil if the member did not respond.
    public var status: StatusResponse?
    /// Why the member did not respond.
    public var failure: String?
    /// The members of the cluster, as this member knows them.
    public var members: [Member]
    /// Whether the member has served a linearizable read since it last started to respond.
    public var servesReads: Bool
    /// Whether the member has responded, but reports its status only after a login.
    var needsLogin = false

    public init(
        name: String, status: StatusResponse? = nil, failure: String? = nil, members: [Member] = [],
        servesReads: Bool = false
    ) {
        self.name = name
        self.status = status
        self.failure = failure
        self.members = members
        self.servesReads = servesReads
    }

    var hasResponded: Bool { status != nil || needsLogin }
    /// 0 if the member did not respond.
    var memberID: UInt64 { status?.header?.memberID ?? 0 }
    var revision: Int64 { status?.header?.revision ?? 0 }
}
