import Bytes
import LinuxSystem
import Raft
import TestKit
import Testing

@testable import Server
@testable import MemberSetup
@testable import ServerConfiguration

@Suite struct JoinDecisionTests {
    private func url(_ port: UInt16) -> Endpoint { Endpoint(host: .ipv4(0x7F00_0001), port: port) }

    /// Members `m1` … with one URL each, on these ports.
    private func list(_ ports: [UInt16]) -> InitialCluster {
        InitialCluster(token: "t", members: ports.map { .init(name: "m\($0)", peerURLs: [url($0)]) })
    }

    private func account(_ ports: [UInt16], started: [UInt16] = []) -> ClusterInfo {
        let addresses = ports.map {
            Configuration.Address(member: MemberID(100 + UInt64($0)), peerURLs: [url($0).description])
        }
        let configuration = Configuration(
            voters: addresses.dropLast().map(\.member), pendingVoters: addresses.suffix(1).map(\.member),
            addresses: addresses)
        return ClusterInfo(
            clusterID: 9, commitIndex: LogIndex(5), configuration: configuration,
            started: started.map { MemberID(100 + UInt64($0)) })
    }

    @Test("a member finds its id by its URLs, whatever their order, and the cluster's with it")
    func found() {
        let reported = account([1, 2], started: [1])
        let decision = JoinDecision(reported, for: "m2", in: list([1, 2]))
        guard case .joins(let origin) = decision else {
            Issue.record("\(decision)")
            return
        }
        expectEqual(origin.member, MemberID(102))
        expectEqual(origin.clusterID, 9)
        expectEqual(origin.way, .joining)
        expectEqual(origin.configuration, reported.configuration)

        var two = account([1, 2])
        two.configuration.addresses[1].peerURLs = [url(7).description, url(2).description]
        let twoURLs = InitialCluster(
            token: "t",
            members: [.init(name: "m1", peerURLs: [url(1)]), .init(name: "m2", peerURLs: [url(2), url(7)])])
        guard case .joins = JoinDecision(two, for: "m2", in: twoURLs) else {
            Issue.record("two URLs")
            return
        }
    }

    @Test("a lagging peer is queried again; a member recorded with another directory cannot join")
    func rejections() {
        func words(_ decision: JoinDecision) -> (isFinal: Bool, text: String) {
            switch decision {
            case .joins: (true, "joins")
            case .notYet(let text): (false, text)
            case .rejected(let text): (true, text)
            }
        }
        let unknown = words(JoinDecision(account([1, 2]), for: "m3", in: list([1, 2, 3])))
        expectTrue(!unknown.isFinal && unknown.text.contains("no member with the peer URLs of \"m3\""))
        let fewer = words(JoinDecision(account([1, 2, 3]), for: "m3", in: list([1, 3])))
        expectTrue(
            !fewer.isFinal
                && fewer.text.contains("member count is unequal: --initial-cluster lists 2, the cluster has 3"))
        let other = words(JoinDecision(account([1, 2, 3]), for: "m3", in: list([1, 4, 3])))
        expectTrue(!other.isFinal && other.text.contains("unmatched member: the cluster has 66 at http://127.0.0.1:2"))
        let again = words(JoinDecision(account([1, 2], started: [1, 2]), for: "m2", in: list([1, 2])))
        expectTrue(again.isFinal && again.text.contains("member 66 was started before"))
    }

    @Test("cluster info round-trips, and other bytes are rejected")
    func accountRoundTrip() {
        let reported = account([1, 2, 3], started: [1, 2])
        expectEqual(ClusterInfo(decoding: reported.encoded), reported)
        for end in 0..<reported.encoded.count { expectNil(ClusterInfo(decoding: Array(reported.encoded[..<end]))) }
        expectNil(ClusterInfo(decoding: reported.encoded + [0]))
        expectNil(ClusterInfo(decoding: Array(repeating: 0xFF, count: 40)))
    }

    @Test("a member identity round-trips; any corruption is detected and distinguished from a newer format")
    func originRoundTrip() throws {
        for way in [MemberIdentity.Way.bootstrapping, .joining] {
            let origin = MemberIdentity(
                clusterID: 3, member: MemberID(4), way: way, configuration: account([1, 2]).configuration)
            let bytes = origin.encoded
            try expectEqual(MemberIdentity(decoding: bytes), origin)
            for place in bytes.indices {
                var damaged = bytes
                damaged[place] ^= 0x10
                #expect(throws: MemberIdentity.Failure.damaged) { try MemberIdentity(decoding: damaged) }
                #expect(throws: MemberIdentity.Failure.damaged) { try MemberIdentity(decoding: Array(bytes[..<place])) }
            }
            var newer = Array(bytes.dropLast(4))
            newer[11] = 2
            newer.appendBigEndian(CRC32C.of(newer))
            #expect(throws: MemberIdentity.Failure.newerFormat(2)) { try MemberIdentity(decoding: newer) }
        }
    }

    @Test("a member identity is stored in its directory, and a damaged one is rejected with the reason")
    func originFile() throws {
        try ServedMember.withDirectory { path in
            let directory = try Directory.create(path)
            try expectNil(MemberIdentity.read(in: directory))
            let origin = try #require(MemberIdentity(bootstrapping: list([1, 2]), as: "m2"))
            try origin.write(in: directory)
            try origin.write(in: directory)
            try expectEqual(MemberIdentity.read(in: directory), origin)
            try directory.open("origin", .readWrite).write([0], at: 0)
            let rejection = #expect(throws: StartError.self) { try MemberIdentity.read(in: directory) }
            expectEqual(rejection?.message.contains("\(path)/origin is damaged"), true)
        }
        expectNil(MemberIdentity(bootstrapping: list([1, 2]), as: "m3"))
    }
}
