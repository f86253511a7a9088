internal import Bytes
internal import EtcdAPI
public import GRPC
internal import HoldfastAPI

/// The services of a member.
public final class ServiceTable {
    /// The methods for the gRPC server. Sessions refer to a method by its index in ``AnyMethod/all``.
    public static var grpcMethods: MethodTable {
        MethodTable(
            AnyMethod.all.map {
                MethodTable.Method(service: String($0.service), name: String($0.name), kind: .init($0.streaming))
            })
    }

    static let methodsWithoutHeader: [AnyMethod] = [
        .batchesSend, .kvRangeStream, .snapshot, .healthCheck, .healthWatch, .reflection, .reflectionAlpha,
    ]

    /// The properties of a method that admission reads for each call. They are plain values, so reading them needs no
    /// reference counting.
    struct Rules {
        let access: AnyMethod.Access
        let effect: MethodEffect
        let needs: MemberRequirements
        /// Whether the first field of its responses is a header.
        let hasHeader: Bool
    }

    let all: [any Service]
    // In the order of ``AnyMethod/all``.
    let rules = AnyMethod.all.map {
        Rules(
            access: $0.access, effect: $0.effect, needs: $0.needs,
            hasHeader: !ServiceTable.methodsWithoutHeader.contains($0))
    }
    let handlers: [Route.Handler]
    private let byMethod: [any Service]

    // The services that the host itself needs.
    let kv: KVService
    let watch: WatchService
    package let lease: LeaseService
    let quotas: QuotasService
    let erasure: ErasureService
    let batches: BatchService

    init(_ types: [any Service.Type], of member: ServiceHost) {
        let all = types.map { $0.init(member) }
        self.all = all
        let routes = all.flatMap { service in service.routes.map { (route: $0, service: service) } }
        invariant(routes.count == AnyMethod.all.count, "each route is for a method of the table, and no method has two")
        let ordered = AnyMethod.all.map { method in
            guard let found = routes.first(where: { $0.route.method == method }) else {
                unreachable("every method has a route")
            }
            return found
        }
        (handlers, byMethod) = (ordered.map(\.route.handler), ordered.map(\.service))
        kv = Self.find(in: all)
        watch = Self.find(in: all)
        lease = Self.find(in: all)
        quotas = Self.find(in: all)
        erasure = Self.find(in: all)
        batches = Self.find(in: all)
    }

    package func find<Wanted: Service>(_ type: Wanted.Type) -> Wanted { Self.find(in: all) }

    private static func find<Wanted: Service>(in all: [any Service]) -> Wanted {
        guard let found = all.lazy.compactMap({ $0 as? Wanted }).first else {
            unreachable("every service is listed")
        }
        return found
    }

    subscript(method: Int) -> any Service { byMethod[method] }
}
