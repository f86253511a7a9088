/// What a member publishes about itself when it starts.
public struct MemberAttributes: Hashable, Sendable {
    public var id: UInt64
    /// The data directory and the process of the member.
    public var incarnation: MemberIncarnation
    public var name: String
    /// The URLs at which clients reach the member.
    public var clientURLs: [String]
    /// The highest feature level that its release supports.
    public var featureLevel: UInt32
    /// The version of its release, for people.
    public var version: String

    public init(
        id: UInt64, incarnation: MemberIncarnation, name: String, clientURLs: [String], featureLevel: UInt32,
        version: String
    ) {
        self.id = id
        self.incarnation = incarnation
        self.name = name
        self.clientURLs = clientURLs
        self.featureLevel = featureLevel
        self.version = version
    }

    /// The maximum length of a name, a URL or a version in bytes, and the maximum number of URLs.
    /// An entry that exceeds them is malformed; a member checks its own attributes before it publishes them.
    public static let textBytesMax = 4096
    public static let clientURLsMax = 64
}
