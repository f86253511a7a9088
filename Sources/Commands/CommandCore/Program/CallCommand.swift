package import EtcdAPI
package import Holdfast
internal import JSON
internal import Protobuf

/// A command that makes one change through a call of etcd's API, and confirms it with a sentence.
package struct CallCommand<Response: PrintableResponse>: ResponseCommand {
    /// The confirmation that is printed after success.
    let sentence: String
    let call: @Sendable (HoldfastClient) async throws -> Response

    package var changesData: Bool { true }

    package init<Request>(_ sentence: String, _ method: Method<Request, Response>, _ request: Request) {
        self.sentence = sentence
        call = { try await $0.change(method, request) }
    }

    package init(_ sentence: String, call: @escaping @Sendable (HoldfastClient) async throws -> Response) {
        (self.sentence, self.call) = (sentence, call)
    }

    package func run(in context: CommandContext) async throws -> ExitCode {
        let response = try await context.withClient { try await call($0) }
        try context.show(
            response, Lines(sentence), adding: [("done", .text(sentence))], table: TextTable(["done"], [[sentence]]))
        return .done
    }
}
