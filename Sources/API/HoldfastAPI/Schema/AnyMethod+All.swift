public import EtcdAPI
internal import Protobuf

extension AnyMethod {
    /// Every method of the API. A member serves them all, and refers to each by its index in this list.
    public static let all: [AnyMethod] = Array(
        [
            ofKV, ofWatch, ofLease, ofCluster, ofMaintenance, ofAuth, ofLock, ofElection, ofOperations, ofBatches,
            ofKeys, ofFences, ofTopics, ofLocks, ofUnique, ofPartitions, ofMigration, ofUpgrade, ofInspect, ofAudit,
            ofErasure,
            ofQuotas, ofCertificates, ofQueues, ofHealth, ofReflection,
        ].joined())

    /// The full names of a method's request and response messages in ``APISchema``. For a stream, these are the types of each message.
    public var messageNames: (request: String, response: String) { Self.messageNames[self] ?? ("", "") }

    private static let messageNames = Dictionary(
        uniqueKeysWithValues: all.map { ($0, ($0.name(of: $0.requestType), $0.name(of: $0.responseType))) })

    /// Messages with hand-written code have the name of their type.
    private func name(of type: any ProtobufMessage.Type) -> String {
        (type as? any DescribedMessage.Type)?.name ?? "\(package).\(type)"
    }
}

extension FileDescriptor {
    /// The methods of the package, in the order of ``AnyMethod/all``.
    public var methods: [AnyMethod] { AnyMethod.all.filter { $0.package == package } }
}
