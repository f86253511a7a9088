package import Holdfast
internal import JSON

/// A command that lists names, such as those of all users.
package struct NamesCommand: ClientCommand {
    /// The kind of names, such as `users`.
    let kind: String
    let names: @Sendable (HoldfastClient) async throws -> [String]

    package init(_ kind: String, _ names: @escaping @Sendable (HoldfastClient) async throws -> [String]) {
        self.kind = kind
        self.names = names
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let found = try await context.withClient { try await names($0) }
        try context.show(
            Lines(found), json: .object([(kind, .array(found.map { .text($0) }))]),
            table: TextTable([kind], found.map { [$0] }))
        return .done
    }
}
