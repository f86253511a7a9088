internal import Foundation

/// Reads the repository from which the tests were built. Paths begin at its root.
public enum RepositoryFiles {
    static let root = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }.path

    public static func text(of path: String) throws -> String {
        try String(contentsOfFile: "\(root)/\(path)", encoding: .utf8)
    }

    /// The sorted paths of all files below a folder that have one of these endings.
    public static func paths(below folder: String, ending endings: [String]) throws -> [String] {
        try FileManager.default.subpathsOfDirectory(atPath: "\(root)/\(folder)")
            .filter { path in endings.contains { path.hasSuffix($0) } }.sorted().map { "\(folder)/\($0)" }
    }
}
