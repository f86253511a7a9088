public import Raft
public import Replica

extension ServiceHost {
    /// Begins to serve all methods, from a replica that has read its log.
    ///
    /// - Parameter entries: those that it has read after its snapshot.
    public convenience init(
        _ setup: ServiceSetup, node: ReplicaNode, entries: [Entry], clusterID: UInt64, isInitialMember: Bool
    ) {
        // In this order they end their turns.
        let services: [any Service.Type] = [
            KVService.self, WatchService.self, LeaseService.self, ClusterService.self, MaintenanceService.self,
            AuthService.self, EtcdLocksService.self, HealthService.self, ReflectionService.self,
            OperationsService.self, KeysService.self, FencesService.self, FencedLocksService.self, TopicsService.self,
            UniqueService.self, ErasureService.self,
            PartitionsService.self, MigrationService.self, UpgradeService.self, InspectService.self, AuditService.self,
            QuotasService.self, QueuesService.self, BatchService.self,
        ]
        self.init(
            serving: services, setup, node: node, entries: entries, clusterID: clusterID,
            isInitialMember: isInitialMember)
    }
}
