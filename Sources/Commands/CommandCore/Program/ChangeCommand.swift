package import Holdfast
internal import JSON

/// A command that makes one change and confirms it with a sentence.
package struct ChangeCommand: ClientCommand {
    /// Returns the sentence that is printed after success.
    let change: @Sendable (HoldfastClient) async throws -> String

    package var changesData: Bool { true }

    package init(_ sentence: String, _ change: @escaping @Sendable (HoldfastClient) async throws -> Void) {
        self.init { client in
            try await change(client)
            return sentence
        }
    }

    package init(change: @escaping @Sendable (HoldfastClient) async throws -> String) { self.change = change }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let sentence = try await context.withClient { try await change($0) }
        try context.show(
            Lines(sentence), json: .members(["done": .text(sentence)]), table: TextTable(["done"], [[sentence]]))
        return .done
    }
}
