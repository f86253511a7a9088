import Foundation
import Testing

/// A file of the repository that follows from the table of methods. HOLDFAST_REWRITE_MANUAL=1 writes it again.
struct GeneratedFile {
    private let url: URL
    let text: String

    init(_ path: String) throws {
        url = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }.appending(
            path: path)
        text = try String(contentsOf: url, encoding: .utf8)
    }

    func expect(_ wanted: String) throws {
        if ProcessInfo.processInfo.environment["HOLDFAST_REWRITE_MANUAL"] == "1" {
            return try wanted.write(to: url, atomically: true, encoding: .utf8)
        }
        let changes = wanted.components(separatedBy: "\n").difference(from: text.components(separatedBy: "\n"))
        #expect(changes.isEmpty, "HOLDFAST_REWRITE_MANUAL=1 swift test --filter PageTests writes it anew")
    }
}
