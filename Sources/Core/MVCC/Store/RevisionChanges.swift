/// Reads the changes of the last revision of a store in parts, in their order. They are those of its ``WriteOutcome``.
public struct RevisionChanges {
    private static let changesPerPart = 1_024

    private let view: StoreView
    private var users: ArraySlice<VersionID>
    private var system: ArraySlice<VersionID>

    public init(_ view: StoreView) {
        self.view = view
        users = view.users.changes.changes(at: view.revision.number)[...]
        system = view.system.changes.changes(at: view.revision.number)[...]
    }

    /// Nil at the end.
    public mutating func next() -> [Change]? {
        var part: [Change] = []
        while part.count < Self.changesPerPart, let change = nextChange() { part.append(change) }
        return part.isEmpty ? nil : part
    }

    private mutating func nextChange() -> Change? {
        guard let own = system.first else { return users.popFirst().flatMap { view.users.change($0) } }
        if let other = users.first,
            view.users.versions.layout(ofNewest: other).header.order
                < view.system.versions.layout(ofNewest: own).header.order
        {
            return view.users.change(users.removeFirst())
        }
        return view.system.change(system.removeFirst())
    }
}
