package import LinuxSystem
package import Raft

/// The URLs that peers had before a `member update`, until they are reached at their new ones.
///
/// They are dialed too. Otherwise a wrong URL could end the quorum that has to correct it.
/// The file has a line for each such peer: its ID and its URLs, with spaces between them.
package struct FormerPeerURLs: Sendable {
    static let fileName = "former-peer-urls"

    private var current: [Configuration.Address] = []
    /// The URLs at which each peer was last reached. They are needed because a member that catches up replays URLs that
    /// never worked, or no longer do.
    private var reached: [MemberID: [String]] = [:]
    package private(set) var former: [MemberID: [String]] = [:]

    package init(in folder: String) {
        let bytes = try? Directory.open(folder).open(Self.fileName, .read).readAll(bytesMax: 1 << 20)
        for line in String(decoding: bytes ?? [], as: UTF8.self).split(separator: "\n") {
            if let address = Self.address(in: line) { former[address.member] = address.peerURLs }
        }
    }

    package static func address(in line: Substring) -> Configuration.Address? {
        let words = line.split(separator: " ").prefix(1 + Configuration.addressesMax).map(String.init)
        return words.first.flatMap { UInt64($0, radix: 16) }.map {
            Configuration.Address(member: MemberID($0), peerURLs: Array(words.dropFirst()))
        }
    }

    package func line(of peer: MemberID) -> String {
        ([String(peer.rawValue, radix: 16)] + self[peer]).joined(separator: " ")
    }

    package subscript(peer: MemberID) -> [String] { former[peer] ?? [] }

    /// Call this with the peers of each configuration.
    package mutating func follow(_ peers: [Configuration.Address]) {
        var next: [MemberID: [String]] = [:]
        for peer in peers {
            let recorded = current.first { $0.member == peer.member }?.peerURLs ?? []
            let earlier = reached[peer.member] ?? former[peer.member] ?? recorded
            if case let urls = earlier.filter({ !peer.peerURLs.contains($0) }), !urls.isEmpty {
                next[peer.member] = urls
            }
        }
        (current, former) = (peers, next)
    }

    package mutating func noteLink(to peer: MemberID, at url: String) {
        reached = reached.filter { known in current.contains { $0.member == known.key } }
        reached[peer] = [url]
        follow(current)
    }

    /// Writes the file, and blocks until it is on disk.
    package func store(in folder: String) throws(SystemError) {
        let lines = former.keys.map { line(of: $0) + "\n" }
        try Directory.open(folder).replace(
            Self.fileName, with: Array(lines.sorted().joined().utf8), by: Self.fileName + ".new", isDurable: true)
    }
}
