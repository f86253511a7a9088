import EtcdAPI
import HoldfastAPI
import TestKit
import Testing

@Suite struct MethodTests {
    @Test("a path is the service and the method's name")
    func names() {
        for method in AnyMethod.all {
            expectEqual(method.path, "/\(method.service)/\(method.name)")
        }
        expectEqual(AnyMethod.kvPut.service, "etcdserverpb.KV")
        expectEqual(AnyMethod.kvPut.name, "Put")
        expectEqual(AnyMethod.healthCheck.path, "/grpc.health.v1.Health/Check")
    }

    @Test func `no two methods share a path, and a page repeats only unary reads`() {
        let paths = AnyMethod.all.flatMap { [$0.path] + $0.jsonPaths }
        expectEqual(Set(paths).count, paths.count)
        expectTrue(AnyMethod.all.allSatisfy { $0.page != .events || ($0.effect == .read && $0.shape == .unary) })
    }

    @Test func `only the status, the probes and a batch are served without the cluster's state`() {
        expectEqual(
            Set(AnyMethod.all.filter { !$0.needs.contains(.joined) }),
            [
                .status, .batchesSend, .healthCheck, .healthWatch, .reflection, .reflectionAlpha,
            ])
    }

    @Test("besides our own there are the 53 methods of eleven services, and eight of them stream")
    func counts() {
        let methods = AnyMethod.all.filter { $0.package != "holdfast.v1" }
        expectEqual(methods.count, 53)
        expectEqual(Set(methods.map(\.service)).count, 11)
        let streaming = methods.filter { $0.streaming != .unary }
        expectEqual(
            streaming,
            [
                .kvRangeStream, .watch, .leaseKeepAlive, .snapshot, .electionObserve, .healthWatch, .reflection,
                .reflectionAlpha,
            ])
        expectEqual(AnyMethod.watch.streaming, .bidirectional)
        expectEqual(AnyMethod.snapshot.streaming, .serverStreaming)
    }
}
