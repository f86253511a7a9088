import EtcdAPI
import HoldfastAPI
import Testing

@Suite struct MethodTests {
    @Test("a path is the service and the method's name")
    func names() {
        for method in AnyMethod.all {
            #expect(method.path == "/\(method.service)/\(method.name)")
        }
        #expect(AnyMethod.kvPut.service == "etcdserverpb.KV")
        #expect(AnyMethod.kvPut.name == "Put")
        #expect(AnyMethod.healthCheck.path == "/grpc.health.v1.Health/Check")
    }

    @Test func `no two methods share a path, and a page repeats only unary reads`() {
        let paths = AnyMethod.all.flatMap { [$0.path] + $0.jsonPaths }
        #expect(Set(paths).count == paths.count)
        #expect(AnyMethod.all.allSatisfy { $0.page != .events || ($0.effect == .read && $0.shape == .unary) })
    }

    @Test func `only the status, the probes and a batch are served without the cluster's state`() {
        #expect(
            Set(AnyMethod.all.filter { !$0.needs.contains(.joined) }) == [
                .status, .batchesSend, .healthCheck, .healthWatch, .reflection, .reflectionAlpha,
            ])
    }

    @Test("besides our own there are the 53 methods of eleven services, and eight of them stream")
    func counts() {
        // Holdfast's own methods are compared with the file that describes them.
        let methods = AnyMethod.all.filter { $0.package != "holdfast.v1" }
        #expect(methods.count == 53)
        #expect(Set(methods.map(\.service)).count == 11)
        let streaming = methods.filter { $0.streaming != .unary }
        #expect(
            streaming == [
                .kvRangeStream, .watch, .leaseKeepAlive, .snapshot, .electionObserve, .healthWatch, .reflection,
                .reflectionAlpha,
            ])
        #expect(AnyMethod.watch.streaming == .bidirectional)
        #expect(AnyMethod.snapshot.streaming == .serverStreaming)
    }
}
