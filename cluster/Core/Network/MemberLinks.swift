internal import LinuxSystem

/// How the process of a member finds the faults of its links. It reads the state file when the supervisor sends ``LinuxSystem/Signal/urgent``.
public struct MemberLinks: Sendable {
    /// The faults at one moment.
    public struct Faults: Sendable {
        fileprivate let member: Int
        fileprivate let state: ClusterState?

        /// One sentence for each fault of the cluster.
        public var descriptions: [String] { state.map { $0.faults.descriptions(in: $0.layout) } ?? [] }

        /// The delay of messages between this member and a peer; nil if they are lost.
        public func delay(toPeerAt urls: [String]) -> Duration? {
            guard let state else { return .zero }
            return state.faults.delay(between: member, and: state.layout.member(atPeerURLs: urls)?.number)
        }
    }

    private static let flag = "--links-of="

    private let member: Int
    private let directory: String

    /// The hidden flag that precedes those of the member.
    static func argument(for member: MemberSpec, in directory: String) -> String {
        "\(flag)\(member.number)@\(directory)"
    }

    /// Removes the hidden flag from the arguments. Nil if they do not begin with it.
    public init?(taking arguments: inout [String]) {
        guard let first = arguments.first, first.hasPrefix(Self.flag) else { return nil }
        let parts = first.dropFirst(Self.flag.count).split(separator: "@", maxSplits: 1)
        guard parts.count == 2, let member = Int(parts[0]) else { return nil }
        (self.member, directory) = (member, String(parts[1]))
        arguments.removeFirst()
    }

    /// Reads the current faults. Returns none if the state cannot be read.
    public func read() -> Faults {
        let state = try? ClusterDirectory(try Directory.open(directory), shownPath: directory).readState()
        return Faults(member: member, state: state)
    }
}
