internal import LinuxSystem
internal import Raft

/// The URLs that peers had before a `member update`, until they are reached at their new ones.
///
/// They are dialed too. Otherwise a wrong URL could end the quorum that has to correct it.
/// The file has a line for each such peer: its ID and its URLs, with spaces between them.
struct FormerPeerURLs {
    static let fileName = "former-peer-urls"

    private let folder: String
    private var current: [Configuration.Address] = []
    private var former: [MemberID: [String]] = [:]

    init(in folder: String) {
        self.folder = folder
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
    mutating func follow(_ peers: [Configuration.Address]) throws(SystemError) {
        var next: [MemberID: [String]] = [:]
        for peer in peers {
            let earlier = former[peer.member] ?? current.first { $0.member == peer.member }?.peerURLs ?? []
            if case let urls = earlier.filter({ !peer.peerURLs.contains($0) }), !urls.isEmpty {
                next[peer.member] = urls
            }
        }
        current = peers
        try store(next)
    }

    mutating func forget(_ peer: MemberID) throws(SystemError) { try store(former.filter { $0.key != peer }) }

    private mutating func store(_ next: [MemberID: [String]]) throws(SystemError) {
        guard next != former else { return }
        former = next
        let lines = next.map { ([String($0.key.rawValue, radix: 16)] + $0.value).joined(separator: " ") + "\n" }
        // Without a flush, which would stop the event loop.
        try Directory.open(folder).replace(
            Self.fileName, with: Array(lines.sorted().joined().utf8), by: Self.fileName + ".new")
    }
}
