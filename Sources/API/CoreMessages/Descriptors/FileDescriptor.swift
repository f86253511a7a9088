/// The messages, enums and services of one package, with the name of the .proto file that defines them.
public struct FileDescriptor: Hashable, Sendable {
    public let name: String
    public let package: String
    /// The names of the files that this one imports.
    public let dependencies: [String]
    public let messages: [MessageDescriptor]
    public let enums: [EnumDescriptor]

    package init(
        _ name: String, package: String, dependencies: [String] = [], messages: [MessageDescriptor],
        enums: [EnumDescriptor] = []
    ) {
        self.name = name
        self.package = package
        self.dependencies = dependencies
        self.messages = messages
        self.enums = enums
    }
}
