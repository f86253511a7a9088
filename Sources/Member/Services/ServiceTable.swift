internal import Bytes
internal import EtcdAPI
public import GRPC
internal import HoldfastAPI

/// The services of a member.
public final class ServiceTable {
    static let types: [any Service.Type] = [
        KVService.self, WatchService.self, LeaseService.self, ClusterService.self, MaintenanceService.self,
        AuthService.self, EtcdLocksService.self, HealthService.self, ReflectionService.self,
        OperationsService.self, KeysService.self, FencesService.self, FencedLocksService.self, TopicsService.self,
        UniqueService.self, ErasureService.self,
        PartitionsService.self, MigrationService.self, UpgradeService.self, InspectService.self, AuditService.self,
        QuotasService.self, QueuesService.self, BatchService.self,
    ]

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

    // Services that others need.
    let kv: KVService
    let auth: AuthService
    let watch: WatchService
    let lease: LeaseService
    let maintenance: MaintenanceService
    let etcdLocks: EtcdLocksService
    let quotas: QuotasService
    let fencedLocks: FencedLocksService
    let topics: TopicsService
    let erasure: ErasureService
    let queues: QueuesService
    let batches: BatchService
    let partitions: PartitionsService

    init(of member: ServiceHost) {
        let all = Self.types.map { $0.init(member) }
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
        auth = Self.find(in: all)
        watch = Self.find(in: all)
        lease = Self.find(in: all)
        maintenance = Self.find(in: all)
        etcdLocks = Self.find(in: all)
        quotas = Self.find(in: all)
        fencedLocks = Self.find(in: all)
        topics = Self.find(in: all)
        erasure = Self.find(in: all)
        queues = Self.find(in: all)
        batches = Self.find(in: all)
        partitions = Self.find(in: all)
    }

    static func find<Wanted: Service>(_ type: Wanted.Type = Wanted.self, in all: [any Service]) -> Wanted {
        guard let found = all.lazy.compactMap({ $0 as? Wanted }).first else {
            unreachable("the service is listed above")
        }
        return found
    }

    subscript(method: Int) -> any Service { byMethod[method] }
}
