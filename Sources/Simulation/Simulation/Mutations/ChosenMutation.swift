/// The mutation to activate, by its ID. Only builds with the trait `Mutations` contain any.
public struct ChosenMutation: Hashable, Sendable {
    /// `Z` and a number.
    public var id: String
    /// Whether the defence that hides it is turned off too.
    public var isUnmasked: Bool

    public init(_ id: String, isUnmasked: Bool = false) {
        self.id = id
        self.isUnmasked = isUnmasked
    }

    /// The name in reports, with the flag that turns off the second defence.
    public var name: String { id + (isUnmasked ? " --unmasked" : "") }

    var words: [String] { ["--mutation", id] + (isUnmasked ? ["--unmasked"] : []) }
}
