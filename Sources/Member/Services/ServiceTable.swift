internal import Bytes
public import EtcdAPI
public import GRPC

/// The services of a member.
public final class ServiceTable {
    static let types: [any Service.Type] = [
        KVService.self, WatchService.self, LeaseService.self, ClusterService.self, MaintenanceService.self,
        AuthService.self, EtcdLocksService.self, HealthService.self, ReflectionService.self,
        OperationsService.self, FencesService.self, FencedLocksService.self, TopicsService.self, UniqueService.self,
        PartitionsService.self, MigrationService.self, UpgradeService.self, InspectService.self, AuditService.self,
        QuotasService.self, BatchService.self,
    ]

    /// The supported methods. All others fail with `Unimplemented`. Sessions refer to a method by its place in this list.
    public static let methods: [EtcdMethod] = types.flatMap { $0.methods }

    /// The same for the gRPC server.
    public static var grpcMethods: MethodTable {
        MethodTable(
            methods.map {
                MethodTable.Method(service: String($0.service), name: String($0.name), kind: .init($0.streaming))
            })
    }

    let all: [any Service]
    /// The service of each method in ``methods``.
    private let byMethod: [any Service]

    // Services that others need.
    let auth: AuthService
    let watch: WatchService
    let lease: LeaseService
    let etcdLocks: EtcdLocksService
    let quotas: QuotasService
    let fencedLocks: FencedLocksService
    let topics: TopicsService
    let batches: BatchService
    let partitions: PartitionsService

    init(of member: ServiceHost) {
        let all = Self.types.map { $0.init(member) }
        self.all = all
        byMethod = zip(Self.types, all).flatMap { type, service in type.methods.map { _ in service } }
        auth = Self.find(in: all)
        watch = Self.find(in: all)
        lease = Self.find(in: all)
        etcdLocks = Self.find(in: all)
        quotas = Self.find(in: all)
        fencedLocks = Self.find(in: all)
        topics = Self.find(in: all)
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
