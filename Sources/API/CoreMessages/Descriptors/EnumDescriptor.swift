/// The description of an enum.
public struct EnumDescriptor: Hashable, Sendable {
    /// The full name. For an enum inside a message it starts with the name of the message.
    public let name: String
    /// The names of the values from zero on. No enum of the API has gaps.
    public let values: [String]

    package init(_ name: String, _ values: [String]) {
        self.name = name
        self.values = values
    }
}
