internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// From where a run of `make-mirror` copies which keys.
struct MakeMirrorRoute: Sendable {
    /// What tells a cluster from others.
    struct Cluster: Sendable {
        /// 0 for etcd.
        let history: UInt64
        let id: UInt64
        let endpoints: [String]
        /// The history before a planned move. It is not stored.
        var previousHistory: UInt64 = 0

        /// Clusters with the same peer addresses and token have the same ID, so that alone is not enough.
        func isSame(as stored: Cluster) -> Bool {
            guard history == 0 || stored.history == 0 else {
                return [history, previousHistory].contains(stored.history)
            }
            return id == stored.id && endpoints.contains(where: stored.endpoints.contains)
        }
    }

    let source: Cluster
    let prefix: [UInt8]
    let newPrefix: [UInt8]

    /// The source's history, ID and endpoints, the length of the prefix, and the two prefixes together, separated by spaces.
    var encoded: [UInt8] {
        let head = "\(source.history) \(source.id) \(source.endpoints.joined(separator: ",")) \(prefix.count) "
        return Array(head.utf8) + prefix + newPrefix
    }

    func isSame(as stored: Self) -> Bool {
        source.isSame(as: stored.source) && prefix == stored.prefix && newPrefix == stored.newPrefix
    }

    /// Whether the other route copies some of the keys that this one writes.
    func feeds(_ other: Self) -> Bool { newPrefix.starts(with: other.prefix) || other.prefix.starts(with: newPrefix) }
}

extension MakeMirrorRoute {
    init?(decoding bytes: [UInt8]) {
        let parts = bytes.split(separator: UInt8(ascii: " "), maxSplits: 4, omittingEmptySubsequences: false)
        let words = parts.dropLast().map { String(decoding: $0, as: UTF8.self) }
        guard parts.count == 5, let history = UInt64(words[0]), let id = UInt64(words[1]), let count = Int(words[3]),
            (0...parts[4].count).contains(count)
        else { return nil }
        self.init(
            source: Cluster(history: history, id: id, endpoints: words[2].split(separator: ",").map(String.init)),
            prefix: Array(parts[4].prefix(count)), newPrefix: Array(parts[4].dropFirst(count)))
    }
}

extension MakeMirrorRoute.Cluster {
    init(of client: HoldfastClient) async throws(HoldfastError) {
        let time = try await client.timeAndHistory() ?? TimeResponse()
        self.init(
            history: time.history, id: try await client.ask(.memberList, MemberListRequest()).header?.clusterID ?? 0,
            endpoints: client.configuration.endpoints, previousHistory: time.previousHistory)
    }
}
