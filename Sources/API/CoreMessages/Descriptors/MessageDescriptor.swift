/// The description of a message, for code that does not know its type: transcoders and reflection clients.
public struct MessageDescriptor: Hashable, Sendable {
    /// The full name, `package.Message`.
    public let name: String
    /// The fields, in the order of their numbers.
    public let fields: [FieldDescriptor]

    package init(_ name: String, _ fields: [FieldDescriptor]) {
        self.name = name
        self.fields = fields
    }
}
