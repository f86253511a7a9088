import EtcdAPI
import TestKit
import Testing

@testable import ClientCommands
@testable import OperatorCommands

@Suite struct AddedMemberFlagsTests {
    private func flags(_ peerURL: String, _ ports: [(client: Int, peer: Int)], host: String = "127.0.0.1") -> String {
        let members = ports.map {
            Member(peerURLs: ["http://\(host):\($0.peer)"], clientURLs: ["http://\(host):\($0.client)"])
        }
        return AddedMemberFlags.text(peerURLs: [peerURL], members: members + [Member(peerURLs: [peerURL])])
    }

    private func expected(_ peer: String, _ client: String, advertised: String? = nil) -> String {
        " --listen-peer-urls \(peer) --listen-client-urls \(client) --advertise-client-urls \(advertised ?? client)"
    }

    @Test func `a member added to a cluster on this machine gets a client port of its own`() {
        let example = [(client: 2379, peer: 2380), (client: 22379, peer: 22380), (client: 32379, peer: 32380)]
        expectEqual(
            flags("http://127.0.0.1:12380", example), expected("http://127.0.0.1:12380", "http://127.0.0.1:12379"))
        // The port numbers that `cluster` of the previous release chose.
        let consecutive = [(client: 2379, peer: 2479), (client: 2380, peer: 2480), (client: 2381, peer: 2481)]
        expectEqual(
            flags("http://localhost:2482", consecutive), expected("http://localhost:2482", "http://localhost:2382"))
        expectEqual(flags("http://127.0.0.1:2381", example), expected("http://127.0.0.1:2381", "http://127.0.0.1:2378"))
    }

    @Test func `on a machine of its own a member gets the usual ports, where others can reach it`() {
        let usual = [(client: 2379, peer: 2380)]
        expectEqual(
            flags("http://10.0.0.4:2380", usual, host: "10.0.0.1"),
            expected("http://10.0.0.4:2380", "http://10.0.0.4:2379"))
        expectEqual(flags("http://[::1]:2380", [], host: "a"), expected("http://[::1]:2380", "http://[::1]:2379"))
        expectEqual(
            flags("http://m4.example:2380", usual, host: "m1.example"),
            expected("http://0.0.0.0:2380", "http://0.0.0.0:2379", advertised: "http://m4.example:2379"))
        expectTrue(flags("http://m4.example", usual).isEmpty)
    }
}
