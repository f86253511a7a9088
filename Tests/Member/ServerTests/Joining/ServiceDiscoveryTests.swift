import LinuxSystem
import TestKit
import Testing

@testable import Server
@testable import MemberSetup
@testable import ServerConfiguration

@Suite struct ServiceDiscoveryTests {
    private func settings(_ name: String, at url: String) throws -> ServerSettings {
        try accepted([
            "--name=\(name)", "--discovery-srv=example.org", "--initial-advertise-peer-urls=\(url)",
            "--initial-cluster-token=t",
        ]).settings
    }

    private func urls(_ texts: String...) throws -> [Endpoint] {
        try texts.map { text throws in try Endpoint.read(text[...], hosts: .anyName) }
    }

    /// The hosts `a` to `c` have addresses that end in 1 to 3.
    private func addresses(of url: Endpoint) -> Set<SocketAddress> {
        guard case .name(let name) = url.host, let number = ["a", "b", "c"].firstIndex(of: String(name.prefix(1)))
        else {
            return Set([SocketAddress(url.place)].compactMap(\.self))
        }
        return [SocketAddress(.v4(0x0A00_0001 + UInt32(number)), port: url.port)]
    }

    @Test("the names of the services are etcd's")
    func names() throws {
        let plain = try #require(try settings("a", at: "http://a:1").discovery)
        expectEqual(plain.names.map(\.name), ["_etcd-server-ssl._tcp.example.org", "_etcd-server._tcp.example.org"])
        expectEqual(plain.names.map(\.isSecure), [true, false])
        let (named, _) = try accepted(["--discovery-srv=example.org", "--discovery-srv-name=x"])
        expectEqual(named.discovery?.names.map(\.name).last, "_etcd-server-x._tcp.example.org")
        try expectNil(accepted(["--discovery-srv="]).settings.discovery)
        expectEqual(
            rejection(["--discovery-srv=a", "--initial-cluster=default=http://localhost:2380"]),
            "--discovery-srv: cannot be combined with --initial-cluster")
    }

    @Test("all members make the same cluster of the records, and each finds itself by name or address")
    func cluster() throws {
        let found = try urls("http://a.x:2380", "http://b.x:2380", "http://c.x:2380")
        var clusters: [InitialCluster] = []
        for (name, url) in [("a", "http://a.x:2380"), ("b", "http://10.0.0.2:2380"), ("c", "http://c.y:2380")] {
            let settings = try settings(name, at: url)
            let cluster = try #require(settings.discovery).cluster(of: found, for: settings, resolving: addresses)
            expectEqual(cluster.member(named: name)?.peerURLs, [found[clusters.count]])
            clusters.append(cluster)
        }
        expectTrue(Set(clusters.map(\.clusterID)).count == 1 && Set(clusters.map(\.configuration)).count == 1)
    }

    @Test("a record with another scheme than this member's is dropped, and without one for it there is no cluster")
    func rejections() throws {
        let settings = try settings("a", at: "http://a.x:2380")
        let discovery = try #require(settings.discovery)
        let both = try urls("https://a.x:2380", "http://a.x:2380", "http://b.x:2380")
        try expectEqual(discovery.cluster(of: both, for: settings, resolving: addresses).members.count, 2)
        for list in [try urls("https://a.x:2380", "http://b.x:2380"), try urls("http://a.x:2381")] {
            let failure = #expect(throws: ResolveError.self) {
                try discovery.cluster(of: list, for: settings, resolving: addresses)
            }
            expectEqual(failure?.description.contains("no SRV record resolves to this member's http://a.x:2380"), true)
        }
    }
}
