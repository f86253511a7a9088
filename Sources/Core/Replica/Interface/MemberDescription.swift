/// Information that a member publishes when it starts, besides its identity.
public struct MemberDescription: Hashable, Sendable {
    public var name: String
    /// The URLs at which clients reach the member.
    public var clientURLs: [String]
    /// The program's version, for display only.
    public var version: String

    public init(name: String = "", clientURLs: [String] = [], version: String = "") {
        self.name = name
        self.clientURLs = clientURLs
        self.version = version
    }
}
