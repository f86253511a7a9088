public import EtcdAPI
internal import Protobuf

extension AnyMethod {
    /// The full names of a method's request and response messages in ``APISchema``. For a stream, these are the types of each message.
    public var messageNames: (request: String, response: String) { Self.messageNames[self] ?? ("", "") }

    private static let messageNames = Dictionary(
        uniqueKeysWithValues: all.map { ($0, ($0.name(of: $0.requestType), $0.name(of: $0.responseType))) })

    /// Messages without a table have the name of their type.
    private func name(of type: any ProtobufMessage.Type) -> String {
        (type as? any DescribedMessage.Type)?.name ?? "\(package).\(type)"
    }
}

extension FileDescriptor {
    /// The methods of the package, in the order of ``AnyMethod/all``.
    public var methods: [AnyMethod] { AnyMethod.all.filter { $0.package == package } }
}
