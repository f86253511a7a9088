import EtcdAPI
import LinuxSystem
import Protobuf
import Raft
import TestKit
import Testing
import TimeTestKit

@testable import LocalCluster
@testable import Server
@testable import MemberSetup
@testable import ServerConfiguration

/// An existing data directory determines the identity of its member.
@Suite("The data defines the member", .ownThread, .ownTime(.seconds(600))) struct DirectoryOwnerTests {
    private func write(_ cluster: ServedCluster) throws {
        let request = PutRequest(key: Array("k".utf8), value: Array("v".utf8))
        _ = try cluster.client(0).put(request, timeout: ServedCluster.timeLimit)
    }

    private func isKept(_ cluster: ServedCluster) throws -> Bool {
        try cluster.client(0).range(RangeRequest(key: Array("k".utf8)), timeout: ServedCluster.timeLimit).count == 1
    }

    @Test(
        "another list, token or address changes nothing but a line in the log, which has the command for a new address")
    func otherFlags() throws {
        try ServedCluster.with(places: 3) { cluster in
            try cluster.start(0, among: [0])
            try write(cluster)
            let id = try #require(try cluster.status(0).header?.memberID)
            try cluster.stop(0)
            let token = try cluster.start(0, among: [0]) { $0.initialCluster.token = "other" }
            expectTrue(try isKept(cluster) && cluster.status(0).header?.memberID == id)
            #expect(token.log.contains("--initial-cluster-token"))
            try cluster.stop(0)
            let moved = try cluster.start(0, among: [0, 1], at: 2) { settings in
                settings.statedPeerURLs = settings.advertisePeerURLs
            }
            expectTrue(try isKept(cluster) && cluster.status(0).header?.memberID == id)
            let url = cluster.peerURL(2).description
            #expect(moved.log.contains("holdfast member update \(MemberID(id)) --peer-urls \(url)"))
            try cluster.stop(0)
            let broken = try cluster.start(0, among: [0]) { $0.firstStartError = SettingsError("--x", "no") }
            expectTrue(try isKept(cluster))
            #expect(broken.log.contains("flags=--initial-cluster "))
            try cluster.stop(0)
            let quiet = try cluster.start(0, among: [0])
            #expect(!quiet.log.contains("flags are ignored"), "\(quiet.log)")
        }
    }

    @Test("a directory without a member identity, as earlier releases left it, needs its first flags once")
    func withoutOrigin() throws {
        try ServedCluster.with(places: 2) { cluster in
            try cluster.start(0, among: [0])
            try write(cluster)
            try cluster.stop(0)
            let directory = try Directory.open(cluster.settings(0, among: [0]).dataDirectory + "/member")
            try directory.remove("origin")
            let rejection = #expect(throws: StartError.self) { try cluster.start(0, among: [0, 1]) }
            expectEqual(rejection?.message.contains("belongs to member"), true, "\(String(describing: rejection))")
            try cluster.start(0, among: [0])
            try cluster.stop(0)
            try cluster.start(0, among: [0, 1])
            expectTrue(try isKept(cluster))
        }
    }

    @Test("files that an earlier release put into the directory itself stay there, and exclude a folder member")
    func earlierLayout() throws {
        try ServedCluster.with(places: 1) { cluster in
            try cluster.start(0, among: [0])
            try write(cluster)
            try cluster.stop(0)
            let directory = try Directory.open(cluster.settings(0, among: [0]).dataDirectory)
            try expectEqual(directory.items().map(\.name), ["identity", "member"])
            for item in try directory.createDirectory("member").items() {
                try directory.rename("member/\(item.name)", to: item.name)
            }
            let rejection = #expect(throws: StartError.self) { try cluster.start(0, among: [0]) }
            expectEqual(rejection?.message.contains("and also member/"), true)
            try directory.removeDirectory("member")
            try cluster.start(0, among: [0])
            expectTrue(try isKept(cluster))
            expectTrue(try !directory.items().contains { $0.name == "member" })
        }
    }

    @Test("a member does not start without data where a restore was interrupted")
    func interruptedRestore() throws {
        try ServedCluster.with(places: 1) { cluster in
            _ = try Directory.create(
                "\(cluster.settings(0, among: [0]).dataDirectory)/member/\(AtomicDirectorySwap.making)")
            for _ in 0..<2 {
                let rejection = #expect(throws: StartError.self) { try cluster.start(0, among: [0]) }
                expectEqual(rejection?.message.contains("was interrupted"), true)
            }
        }
    }

    @Test("the directory of another member of the cluster is rejected with the reason")
    func otherMember() throws {
        try ServedCluster.with(places: 3) { cluster in
            for number in 0..<3 { try cluster.start(number, among: [0, 1, 2]) }
            try write(cluster)
            try cluster.eventually("not all are known") {
                try cluster.list(at: 1).filter { !$0.name.isEmpty }.count == 3
            }
            let path = cluster.settings(1, among: [0]).dataDirectory
            try cluster.stop(1)
            try cluster.stop(0)
            let rejection = #expect(throws: StartError.self) {
                try cluster.start(0, among: [0, 1, 2]) { $0.dataDirectory = path }
            }
            expectEqual(rejection?.message.contains("holds the data of member \"m1\" ("), true)
            // An unused name renames the member.
            try cluster.start(1, among: [0, 1, 2]) { $0.name = "m9" }
        }
    }

    @Test("an incomplete directory of etcd is rejected as it is, and a first start needs flags that fit")
    func firstStarts() throws {
        try ServedCluster.with(places: 2) { cluster in
            let path = cluster.settings(0, among: [0]).dataDirectory
            _ = try Directory.create("\(path)/member/snap")
            let etcd = #expect(throws: StartError.self) { try cluster.start(0, among: [0]) }
            expectEqual(etcd?.message.contains("holds the data of an etcd member"), true)
            expectTrue(
                try Directory.open(path).items().allSatisfy { $0.name == "member" || $0.name == DiskExecutor.lockName })
            let rejectionReason = #expect(throws: StartError.self) {
                try cluster.start(1, among: [0, 1]) {
                    $0.firstStartError = SettingsError("--initial-cluster", "no")
                }
            }
            expectTrue(rejectionReason?.message == "--initial-cluster: no" && rejectionReason?.code == 2)
        }
    }

    @Test("names and addresses in the peer URLs of a first start are compared by where they lead")
    func namedURLs() throws {
        try ServedCluster.with(places: 1) { cluster in
            let port = cluster.peerURL(0).port
            func start(_ stated: Endpoint) throws {
                try cluster.start(0, among: [0]) { settings in
                    settings.initialCluster = InitialCluster(
                        token: "t", members: [.init(name: "m0", peerURLs: [Endpoint(host: .localhost, port: port)])])
                    settings.statedPeerURLs = [stated]
                }
            }
            let rejection = #expect(throws: StartError.self) {
                try start(Endpoint(host: .ipv4(0x7F00_0002), port: port))
            }
            expectEqual(rejection?.message.contains("both must be the same"), true)
            try start(Endpoint(host: .ipv4(0x7F00_0001), port: port))
            try write(cluster)
        }
    }

    @Test("variables of etcd lead to no empty directory while the data is where it was without them")
    func formerDirectory() throws {
        try ServedMember.withDirectory { path in
            let (former, new) = ("\(path)/default.holdfast", "\(path)/new")
            expectNil(FormerDirectory.rejectionReason(for: new, insteadOf: former))
            _ = try Directory.create(former)
            expectNil(FormerDirectory.rejectionReason(for: new, insteadOf: former))
            try ServedMember(in: former).stop()
            let rejectionReason = try #require(FormerDirectory.rejectionReason(for: new, insteadOf: former))
            expectTrue(rejectionReason.contains(former) && rejectionReason.contains("HOLDFAST_DATA_DIR=\(new)"))
            expectNil(FormerDirectory.rejectionReason(for: former, insteadOf: former))
            try ServedMember(in: new).stop()
            expectNil(FormerDirectory.rejectionReason(for: new, insteadOf: former))
        }
    }
}
