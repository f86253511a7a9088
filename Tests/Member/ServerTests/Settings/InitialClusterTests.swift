import Raft
import TestKit
import Testing

@testable import Server
@testable import MemberSetup
@testable import ServerConfiguration

@Suite struct InitialClusterTests {
    private let three = "a=http://10.0.0.1:2380,b=http://10.0.0.2:2380,b=http://10.0.1.2:2380,c=http://10.0.0.3:2380"

    @Test("every member derives the same ids, whatever order its lists have")
    func sameIDs() throws {
        let (a, _) = try accepted([
            "--name=a", "--listen-peer-urls=http://10.0.0.1:2380", "--initial-cluster", three,
        ])
        let (b, _) = try accepted([
            "--name=b", "--listen-peer-urls=http://0.0.0.0:2380",
            "--initial-advertise-peer-urls=http://10.0.1.2:2380,http://10.0.0.2:2380", "--initial-cluster",
            three.split(separator: ",").reversed().joined(separator: ","),
        ])
        expectEqual(a.initialCluster, b.initialCluster)
        expectEqual(a.initialCluster.clusterID, b.initialCluster.clusterID)
        expectEqual(a.initialCluster.configuration, b.initialCluster.configuration)
        let configuration = a.initialCluster.configuration
        expectEqual(Set(configuration.voters).count, 3)
        expectEqual(configuration.voters, configuration.voters.sorted())
        expectEqual(configuration.addresses.map(\.member), configuration.voters)
        #expect(!configuration.voters.contains(MemberID(0)))
    }

    @Test("ids are stable across releases, so that members recognize each other")
    func pinnedIDs() throws {
        let (settings, _) = try accepted([
            "--name=a", "--listen-peer-urls=http://10.0.0.1:2380", "--initial-cluster", three,
        ])
        let cluster = settings.initialCluster
        expectEqual(
            cluster.members.map { cluster.id(of: $0).description },
            [
                "3ca567710ce61ca8", "aba5d34251897034", "c895930988ebb4c6",
            ])
        expectEqual(settings.memberID?.description, "3ca567710ce61ca8")
        expectEqual(String(cluster.clusterID, radix: 16), "65ce313a60bed360")
    }

    @Test("members are named by their host names, in any case, and ids follow from the names")
    func hostNames() throws {
        let list = "a=http://a.db.example:2380,b=https://B.db.example:2380,c=http://c:2380"
        func settings(_ url: String) throws -> ServerSettings {
            try accepted([
                "--name=a", "--listen-peer-urls=http://0.0.0.0:2380", "--initial-advertise-peer-urls=\(url)",
                "--initial-cluster", list,
            ]).settings
        }
        let cluster = try settings("http://A.db.example:2380").initialCluster
        expectEqual(
            cluster.members.flatMap(\.peerURLs).map(\.description),
            [
                "http://a.db.example:2380", "https://b.db.example:2380", "http://c:2380",
            ])
        try expectEqual(settings("http://a.db.example:2380").initialCluster, cluster)
        expectEqual(
            cluster.members.map { cluster.id(of: $0).description },
            [
                "867922c00ecd0e07", "43bd57fa38e003a8", "d4b2bc36afa73043",
            ])
        expectEqual(
            rejection(["--listen-peer-urls=http://a.db.example:2380"])?.contains("only a numeric IP address"), true)
    }

    @Test("another token is another cluster with other members")
    func token() throws {
        let (one, _) = try accepted([])
        let (other, _) = try accepted(["--initial-cluster-token=other"])
        #expect(one.initialCluster.clusterID != other.initialCluster.clusterID)
        #expect(one.initialCluster.configuration.voters != other.initialCluster.configuration.voters)
    }

    @Test(
        "a cluster that does not fit together is rejected",
        arguments: [
            ("", "--initial-cluster: \"\" is not of the form name=http://host:port"),
            ("a", "--initial-cluster: \"a\" is not of the form name=http://host:port"),
            (
                "=http://10.0.0.1:1",
                "--initial-cluster: \"=http://10.0.0.1:1\" is not of the form name=http://host:port"
            ),
            (",", "--initial-cluster: \"\" is not of the form name=http://host:port"),
            ("a=http://10.0.0.1:2380", "--initial-cluster: must contain this member, \"default\", as name=url"),
            (
                "default=http://localhost:2380,a=http://localhost:2380",
                "--initial-cluster: http://localhost:2380 is listed twice, for \"default\" and \"a\""
            ),
            (
                "default=http://localhost:2381",
                "--initial-cluster: gives \"default\" http://localhost:2381, but --initial-advertise-peer-urls is "
                    + "http://localhost:2380; both must be the same"
            ),
            (
                "default=http://0.0.0.0:2380,a=http://10.0.0.1:2380",
                "--initial-cluster: http://0.0.0.0:2380 cannot be reached by other members; use another address"
            ),
        ])
    func rejections(list: String, line: String) {
        expectEqual(rejection(["--initial-cluster", list]), line)
    }

    @Test("blanks around members and URLs are no part of them, unless this member's name has them")
    func blanks() throws {
        let (settings, _) = try accepted([
            "--name=a", "--listen-peer-urls= http://10.0.0.1:2380 ",
            "--initial-cluster=a=http://10.0.0.1:2380,\n b = http://10.0.0.2:2380\n",
        ])
        expectEqual(settings.initialCluster.members.map(\.name), ["a", "b"])
        let (odd, _) = try accepted(["--name= a", "--initial-cluster= a=http://localhost:2380,b=http://10.0.0.2:2380"])
        #expect(odd.memberID != nil)
    }

    @Test("a member that listens everywhere has the URLs of the list, and a name may stand for an address")
    func listedURLs() throws {
        let list = "a=http://a:2380,b=http://b:2380"
        let (wild, _) = try accepted(["--name=a", "--listen-peer-urls=http://0.0.0.0:2380", "--initial-cluster", list])
        expectEqual(wild.advertisePeerURLs.map(\.description), ["http://a:2380"])
        let (named, _) = try accepted([
            "--name=a", "--initial-advertise-peer-urls=http://10.0.0.1:2380", "--initial-cluster", list,
        ])
        expectEqual(named.advertisePeerURLs.map(\.description), ["http://a:2380"])
        expectEqual(named.statedPeerURLs?.map(\.description), ["http://10.0.0.1:2380"])
    }

    @Test("more members than the limit are rejected")
    func bound() throws {
        let list = (1...65).map { "m\($0)=http://10.0.0.1:\($0)" }.joined(separator: ",")
        expectEqual(rejection(["--initial-cluster", list])?.contains("at most 64 members"), true)
    }
}
