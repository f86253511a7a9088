/// The file in a data directory that lets its member found a cluster, once. `holdfast setup` writes it, and the member deletes it.
///
/// Flags outlast a disk, so a member that they tell to found a cluster does so again when its disk is lost. This file is lost with the disk.
public struct FoundingFile: Hashable, Sendable {
    public static let name = "new-cluster"
    public static let bytesMax = 1 << 20

    /// Takes the place of `--initial-cluster-token`, from which the IDs of the cluster and its members are derived.
    private let token: String
    /// Takes the place of `--initial-cluster`; nil if that flag lists the members.
    private let members: String?
    /// Whether the cluster has authentication and the user root from its first moment.
    public let hasRoot: Bool

    public init(token: String, members: String? = nil, hasRoot: Bool = false) {
        (self.token, self.members, self.hasRoot) = (token, members, hasRoot)
    }

    public var text: String {
        "# With this file the member founds a new, empty cluster. It then deletes the file.\ntoken \(token)\n"
            + (members.map { "members \($0)\n" } ?? "") + (hasRoot ? "user root\n" : "")
    }

    /// Nil if the text is not that of such a file.
    public init?(_ text: String) {
        var lines = text.split(whereSeparator: \.isNewline).filter { !$0.hasPrefix("#") }.map {
            $0.split(separator: " ")
        }
        let hasRoot = lines.last == ["user", "root"]
        if hasRoot { lines.removeLast() }
        guard lines.allSatisfy({ $0.count == 2 }), [["token"], ["token", "members"]].contains(lines.map { $0[0] })
        else { return nil }
        self.init(token: String(lines[0][1]), members: lines.dropFirst().first.map { String($0[1]) }, hasRoot: hasRoot)
    }

    /// The cluster that a member with these settings founds.
    public func cluster(for settings: ServerSettings) throws(SettingsError) -> InitialCluster {
        guard let members else { return InitialCluster(token: token, members: settings.initialCluster.members) }
        return try InitialCluster.read(members, token: token, subject: Self.name, for: settings.name)
    }
}
