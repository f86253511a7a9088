internal import LinuxSystem
internal import Raft

/// The URLs that peers had before a `member update`, until they are reached at their new ones.
///
/// They are dialed too. Otherwise a wrong URL could end the quorum that has to correct it.
/// The file has a line for each such peer: its ID and its URLs, with spaces between them.
struct FormerPeerURLs: Sendable {
    static let fileName = "former-peer-urls"

    private var current: [Configuration.Address] = []
    /// Where the last link to each peer was made. A member that catches up passes URLs that were never right, or are no longer.
    private var reached: [MemberID: [String]] = [:]
    private(set) var former: [MemberID: [String]] = [:]

    init(in folder: String) {
        let bytes = try? Directory.open(folder).open(Self.fileName, .read).readAll(bytesMax: 1 << 20)
        for line in String(decoding: bytes ?? [], as: UTF8.self).split(separator: "\n") {
            let words = line.split(separator: " ").map(String.init)
            if let number = words.first.flatMap({ UInt64($0, radix: 16) }) {
                former[MemberID(number)] = Array(words.dropFirst())
            }
        }
    }

    subscript(peer: MemberID) -> [String] { former[peer] ?? [] }

    /// Call this with the peers of each configuration.
    mutating func follow(_ peers: [Configuration.Address]) {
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

    mutating func noteLink(to peer: MemberID, at url: String) {
        reached = reached.filter { known in current.contains { $0.member == known.key } }
        reached[peer] = [url]
        follow(current)
    }

    /// Waits for the disk.
    func store(in folder: String) throws(SystemError) {
        let lines = former.map { ([String($0.key.rawValue, radix: 16)] + $0.value).joined(separator: " ") + "\n" }
        try Directory.open(folder).replace(
            Self.fileName, with: Array(lines.sorted().joined().utf8), by: Self.fileName + ".new", isDurable: true)
    }
}
