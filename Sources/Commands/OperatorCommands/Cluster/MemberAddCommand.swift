package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import JSON

/// `member add`: adds a member and prints how to start it.
package struct MemberAddCommand: ResponseCommand {
    private static let peerURLs = Flag(
        "peer-urls", .text("URL,…"), "URLs at which the other members reach the new one; required")
    private static let isLearner = Flag("learner", "add it as a learner: without a vote until `member promote`")

    static let entry = CommandEntry(
        "add", ["NAME"], "add a member, and print how to start it",
        details: """
            Prints the new member's settings as variables, and the command that starts it. Without --learner it gets a vote as soon as it has caught up.
            """,
        flags: [peerURLs, isLearner],
        examples: [
            .init("member add m4 --peer-urls http://10.0.0.4:2380", "then start it as printed, in an empty directory")
        ]
    ) { line throws(UsageError) in try MemberAddCommand(line) }

    let name: String
    let peerURLs: String
    let isLearner: Bool

    package var changesData: Bool { true }

    init(_ line: ParsedArguments) throws(UsageError) {
        name = line.words[0]
        guard let urls = try line.value(of: Self.peerURLs), !urls.isEmpty else {
            throw line.problem("missing --peer-urls")
        }
        peerURLs = urls
        isLearner = try line.has(Self.isLearner)
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let request = MemberAddRequest(peerURLs: peerURLs.split(separator: ",").map(String.init), isLearner: isLearner)
        let response: MemberAddResponse = try await context.withClient {
            // etcdctl accepts it, and the name is not part of the request.
            if context.dialect == .holdfast { try await checkName($0) }
            return try await $0.changeMembers(.memberAdd, request)
        }
        guard let added = response.member else {
            throw CommandError("invalid response from the member: the new member is missing in it")
        }
        let cluster = response.members.flatMap { member in
            member.peerURLs.map {
                "\(member.id == added.id ? name : member.name.isEmpty ? String(member.id, radix: 16) : member.name)=\($0)"
            }
        }.joined(separator: ",")
        let start =
            "holdfast serve --name \(name) --initial-cluster-state existing --initial-cluster \(cluster) "
            + "--initial-advertise-peer-urls \(peerURLs)"
            + AddedMemberFlags.text(peerURLs: request.peerURLs, members: response.members)
        var lines = Lines(
            "Member \(Self.id(added.id)) added to cluster \(Self.id(response.header?.clusterID ?? 0))", "",
            "ETCD_NAME=\(Escapes.quoted(Array(name.utf8)))", "ETCD_INITIAL_CLUSTER=\"\(cluster)\"",
            "ETCD_INITIAL_ADVERTISE_PEER_URLS=\"\(peerURLs)\"", "ETCD_INITIAL_CLUSTER_STATE=\"existing\"")
        let advice =
            peerURLs.contains("https://")
            ? "Start it from its configuration file, or add the flags of its certificates to:" : "Start it with:"
        // The start command is last, because existing scripts run the last line.
        if context.dialect == .holdfast {
            lines.add(
                Lines(
                    "", "Give it the other members' settings too, such as --auth-token and --quota-backend-bytes.",
                    "\(advice)", start))
        }
        try context.show(
            response, lines, adding: [("start", .text(start))],
            table: TextTable(["id", "start it with"], [[String(added.id, radix: 16), start]]))
        return .done
    }

    /// The printed command would not start a member whose name another has. If that one has the same peer URL, the cluster rejects the request.
    private func checkName(_ client: HoldfastClient) async throws {
        let urls = peerURLs.split(separator: ",").map(String.init)
        // The cluster has the better error if it lacks a quorum, and a member that lags may list one that was removed.
        for consistency in [Consistency.local, .linearizable] {
            let members = try await client.members(consistency)
            guard members.contains(where: { $0.name == name && !$0.peerURLs.contains(where: urls.contains) }) else {
                return
            }
        }
        throw CommandError(
            "a member is called \(UsageError.quoted(name)) already, so none was added. Use another name, or first remove that one with `holdfast member remove`"
        )
    }

    /// The format of etcdctl in sentences: padded with spaces on the left.
    static func id(_ id: UInt64) -> String { String(id, radix: 16).padded(toRight: 16) }
}

/// The flags with which `holdfast serve` starts an added member: its peer URLs, and a client port that no other member uses.
///
/// Without them it would listen on localhost:2379 and localhost:2380. Other machines cannot reach these, and on this machine
/// another member often uses them.
enum AddedMemberFlags {
    /// - Parameter members: all members of the cluster. May include the added one.
    static func text(peerURLs: [String], members: [EtcdAPI.Member]) -> String {
        let peers = peerURLs.compactMap(Place.init)
        guard let peer = peers.first, peers.count == peerURLs.count else { return "" }
        let clients = members.flatMap(\.clientURLs).compactMap(Place.init)
        let used = (clients + members.flatMap(\.peerURLs).compactMap(Place.init) + peers)
            .filter { $0.machine == peer.machine }.map(\.port)
        // Uses the same distance between client port and peer port as the other members, to continue the cluster's pattern.
        let distance =
            members.lazy.compactMap { member in
                member.clientURLs.first.flatMap(Place.init).flatMap { client in
                    member.peerURLs.first.flatMap(Place.init).map { client.port - $0.port }
                }
            }.first ?? -1
        let candidates = [peer.port + distance] + (1..<peer.port).reversed()
        guard let port = candidates.first(where: { (1...65_535).contains($0) && !used.contains($0) }) else { return "" }
        let client = Place(scheme: clients.first?.scheme ?? peer.scheme, host: peer.host, port: port)
        return " --listen-peer-urls \(peers.map(\.listening).joined(separator: ","))"
            + " --listen-client-urls \(client.listening) --advertise-client-urls \(client.url)"
    }

    private struct Place {
        var scheme: String
        var host: String
        var port: Int

        init(scheme: String, host: String, port: Int) { (self.scheme, self.host, self.port) = (scheme, host, port) }

        /// Nil for anything but `http://host:port` and `https://host:port`.
        init?(_ url: String) {
            guard let schemeEnd = url.firstRange(of: "://"), let colon = url.lastIndex(of: ":"),
                colon > schemeEnd.upperBound, let port = UInt16(url[url.index(after: colon)...]), port > 0
            else { return nil }
            self.init(
                scheme: url[..<schemeEnd.lowerBound].lowercased(), host: String(url[schemeEnd.upperBound..<colon]),
                port: Int(port))
        }

        var url: String { "\(scheme)://\(host):\(port)" }
        /// The host, with one common name for all loopback addresses.
        var machine: String { host == "localhost" || host == "[::1]" || host.hasPrefix("127.") ? "localhost" : host }
        /// The host to listen on. Members accept only numeric addresses there, so a host name is replaced by all addresses of the machine.
        var listening: String {
            let isNumeric =
                machine == "localhost" || host.hasPrefix("[") || host.allSatisfy { $0.isNumber || $0 == "." }
            return isNumeric ? url : "\(scheme)://0.0.0.0:\(port)"
        }
    }
}
