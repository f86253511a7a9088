import Determinism
import EtcdAPI
import LinuxSystem
import Observability
import Reactor
import Synchronization
import Testing
import TimeTestKit

@testable import LocalCluster
@testable import Server

@Suite("etcd gateway", .ownTime(.seconds(60))) struct ForwardingTests {
    private func parsed(_ arguments: String...) -> ForwardingSettings.Parsed { ForwardingSettings.read(arguments) }

    @Test("a flag that is not understood cannot control the terminal")
    func controlCharacters() throws {
        guard case .rejected(let error) = ForwardingSettings.read(["start", "--\u{1B}[2J=a"]) else {
            Issue.record("it was understood")
            return
        }
        #expect(!"\(error)".unicodeScalars.contains { $0.value < 0x20 })
    }

    @Test("the flags are etcd's, before or after the command")
    func flags() {
        #expect(parsed("start") == .run(ForwardingSettings()))
        var settings = ForwardingSettings()
        settings.endpoints = ["10.0.0.1:2379", "b:1", "[::1]:2"]
        settings.retryMilliseconds = 10_000
        settings.takesInsecureRecords = true
        #expect(
            parsed(
                "--endpoints=http://10.0.0.1:2379, b:1,[::1]:2,b:1", "start", "--retry-delay", "10s",
                "--insecure-discovery")
                == .run(settings))
        #expect(parsed() == .usage && parsed("start", "--help") == .usage)
        for wrong in [
            ["stop"], ["start", "start"], ["--endpoints=a", "start"], ["--endpoints="], ["--x=1"],
            ["start", "--listen-addr"],
        ] {
            guard case .rejected = ForwardingSettings.read(wrong) else {
                Issue.record("\(wrong) is accepted")
                continue
            }
        }
    }

    @Test("each member has its turn, and one that could not be reached comes last until its time is over")
    func turns() {
        var targets = ForwardingTargets(count: 3, avoidedFor: .seconds(1))
        let start = Instant(nanoseconds: 0)
        func orders(_ count: Int, at now: Instant) -> [[Int]] { (0..<count).map { _ in targets.order(at: now) } }
        #expect(orders(2, at: start) == [[0, 1, 2], [1, 2, 0]])
        let isNew = [targets.failed(0, at: start), targets.failed(0, at: start)]
        #expect(isNew == [true, false])
        #expect(orders(2, at: start) == [[2, 1, 0], [1, 2, 0]])
        #expect(orders(2, at: start + .seconds(1)) == [[1, 2, 0], [2, 0, 1]])
        targets.succeeded(0)
        let isNewAgain = targets.failed(0, at: start)
        #expect(isNewAgain)
    }

    /// A gateway on a separate thread.
    private final class Gateway {
        let address: SocketAddress
        private let handle: LoopHandle
        private let loop: LoopConfined<EventLoop>
        private var thread: SystemThread?

        init(_ places: [String]) throws {
            let loop = try EventLoop()
            let forwarder = Forwarder(
                places, avoidedFor: .seconds(60), on: loop, log: Logger(component: "test", now: { 0 }, sink: { _ in }))
            address = try forwarder.listen(on: .loopback(port: 0))
            handle = loop.handle
            let confined = LoopConfined((loop, forwarder), to: loop.handle)
            self.loop = LoopConfined(loop, to: loop.handle)
            thread = try SystemThread(name: "gateway") { try? confined.value.0.run() }
        }

        func stop() {
            let loop = loop
            handle.post { loop.value.stop() }
            if let thread = thread.take() { thread.join() }
        }
    }

    @Test("a client reaches live members, with long responses, and a gateway without any ends its connection")
    func forwarding() throws {
        try ServedMember.with { member in
            // No process listens on port 1.
            let gateway = try Gateway(["127.0.0.1:1", member.address.description])
            defer { gateway.stop() }
            for number in 0..<4 {
                let client = UnaryClient(address: gateway.address)
                let value = [UInt8](repeating: UInt8(number), count: 1 << 20)
                _ = try client.put(PutRequest(key: [1], value: value), timeout: .seconds(10))
                #expect(try client.range(RangeRequest(key: [1]), timeout: .seconds(10)).kvs.first?.value == value)
            }
        }
        let gateway = try Gateway(["127.0.0.1:1"])
        defer { gateway.stop() }
        var web = try WebCaller(gateway.address)
        #expect(try web.rest() == "")
    }
}
