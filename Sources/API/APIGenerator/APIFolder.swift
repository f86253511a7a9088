internal import Foundation

/// The folder of the API layer in a checkout, with the definitions and the files that are generated from them.
struct APIFolder {
    /// A generated file that is missing, out of date or left over.
    struct Change {
        let path: String
        /// Nil if the file must be deleted.
        let text: String?
    }

    static let path = "Sources/API"

    private let url: URL

    init(checkout: URL) { url = checkout.appending(path: Self.path) }

    /// What makes the generated files agree with the definitions, sorted by path.
    func changes() throws -> [Change] {
        let wanted = try Outputs.texts(for: Definitions.load { text(of: "Definitions/\($0)") })
        let existing = try FileManager.default.subpathsOfDirectory(atPath: url.path)
            .filter { $0.contains("/\(Outputs.folder)/") }
        return Set(wanted.keys).union(existing).sorted()
            .filter { text(of: $0) != wanted[$0] }
            .map { Change(path: $0, text: wanted[$0]) }
    }

    func apply(_ change: Change) throws {
        let file = url.appending(path: change.path)
        guard let text = change.text else { return try FileManager.default.removeItem(at: file) }
        try FileManager.default.createDirectory(at: file.deletingLastPathComponent(), withIntermediateDirectories: true)
        try text.write(to: file, atomically: true, encoding: .utf8)
    }

    private func text(of path: String) -> String? {
        try? String(contentsOf: url.appending(path: path), encoding: .utf8)
    }
}
