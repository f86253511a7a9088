public import EtcdAPI

/// Descriptions of all messages of the API, for code that handles messages generically, without their ``ProtobufMessage`` types.
public enum APISchema {
    private static let enumsByName = Dictionary(
        files.flatMap(\.enums).map { ($0.name, $0) }, uniquingKeysWith: { first, _ in first })

    /// The message with this full name. Describing all messages takes longer than most commands, so only the lists up to its own are built.
    public static func message(_ name: String) -> MessageDescriptor? {
        for list in messageLists { if let found = list().first(where: { $0.name == name }) { return found } }
        return nil
    }

    /// The enum with this full name.
    public static func enumeration(_ name: String) -> EnumDescriptor? { enumsByName[name] }
}
