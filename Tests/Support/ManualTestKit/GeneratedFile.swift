internal import Foundation

/// A file of the repository that follows from the code. HOLDFAST_REWRITE_MANUAL=1 writes it again.
public struct GeneratedFile: Sendable {
    public struct MismatchError: Error, CustomStringConvertible {
        public let description: String
    }

    private let path: String
    public let text: String

    /// - Parameter path: from the root of the repository.
    public init(_ path: String) throws {
        self.path = path
        text = try RepositoryFiles.text(of: path)
    }

    /// Throws unless the file has this text, or is to be written again.
    public func expect(_ wanted: String) throws {
        guard wanted != text else { return }
        if ProcessInfo.processInfo.environment["HOLDFAST_REWRITE_MANUAL"] == "1" {
            return try wanted.write(toFile: "\(RepositoryFiles.root)/\(path)", atomically: true, encoding: .utf8)
        }
        let line = zip(wanted, text).prefix { $0 == $1 }.count { $0.0 == "\n" } + 1
        throw MismatchError(
            description: "\(path):\(line) differs from the code. "
                + "To write it again, run: HOLDFAST_REWRITE_MANUAL=1 swift test --filter PageTests")
    }

    /// The same for the rest of the file after a text that it has once.
    public func expect(_ wanted: String, after marker: String) throws {
        try expect(split(text, at: marker).before + marker + wanted)
    }

    /// The same for the lines between each `<!-- NAME -->` and the next `<!-- end -->`.
    public func expect(blocks: KeyValuePairs<String, String>) throws {
        var wanted = text
        for (name, block) in blocks {
            let (start, end) = ("<!-- \(name) -->\n", "<!-- end -->")
            let (before, after) = try split(wanted, at: start)
            guard let rest = after.range(of: end) else { throw MismatchError(description: "\(path) lacks \(end)") }
            wanted = before + start + "\n" + block + "\n" + String(after[rest.lowerBound...])
        }
        try expect(wanted)
    }

    private func split(_ text: String, at marker: String) throws -> (before: String, after: String) {
        let parts = text.components(separatedBy: marker)
        guard parts.count == 2 else { throw MismatchError(description: "\(path) must have this once: \(marker)") }
        return (parts[0], parts[1])
    }
}
