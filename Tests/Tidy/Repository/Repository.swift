import Foundation

/// The text files of this repository or of a test sample.
struct Repository {
    struct Entry: Hashable {
        var name: String
        var isDirectory: Bool
    }

    /// The entries at the top level that version control does not ignore.
    var topLevel: [Entry]
    var manifest: String
    /// All Swift files of `Sources`, `Tests`, `cluster` and `chaos`, by path.
    var files: [SourceFile]
    /// The DocC page of each module that has one.
    var pages: [String: String]
    /// All pages of the manual and of DocC, and the README, by path.
    var articles: [String: String] = [:]
    /// The Python files of `Sources`, by path.
    var python: [String: String] = [:]

    var sources: [SourceFile] { files.filter { $0.module != nil } }
    /// The modules that are written in Swift.
    var modules: [String] { Set(sources.compactMap(\.module)).sorted() }

    /// Creates a repository that contains only these Swift files.
    init(sample: [String: String], manifest: String = "dependencies: []") {
        topLevel = []
        self.manifest = manifest
        files = sample.map { SourceFile(path: $0.key, text: $0.value) }.sorted { $0.path < $1.path }
        pages = [:]
    }

    init(at root: URL) throws {
        let manager = FileManager.default
        manifest = try String(contentsOf: root.appending(path: "Package.swift"), encoding: .utf8)
        let ignored = try String(contentsOf: root.appending(path: ".gitignore"), encoding: .utf8)
            .split(separator: "\n").map { $0.trimmingPrefix("/") }.map { $0.hasSuffix("/") ? $0.dropLast() : $0 }
        topLevel = try manager.contentsOfDirectory(atPath: root.path).sorted()
            .filter { name in !ignored.contains { $0 == name } }
            .map { Entry(name: $0, isDirectory: Self.isDirectory(root.appending(path: $0))) }
        files = []
        pages = [:]
        articles["README.md"] = try String(contentsOf: root.appending(path: "README.md"), encoding: .utf8)
        for folder in ["Sources", "Tests", "cluster", "chaos"] {
            guard let paths = manager.enumerator(atPath: root.appending(path: folder).path) else { continue }
            for case let path as String in paths {
                let url = root.appending(path: "\(folder)/\(path)")
                if path.hasSuffix(".swift") {
                    files.append(
                        SourceFile(path: "\(folder)/\(path)", text: try String(contentsOf: url, encoding: .utf8)))
                } else if folder == "Sources", path.hasSuffix(".py") {
                    python["\(folder)/\(path)"] = try String(contentsOf: url, encoding: .utf8)
                } else if path.hasSuffix(".md") {
                    let parts = [folder] + path.split(separator: "/").map(String.init)
                    let module = SourceFile.module(in: parts.dropLast())
                    guard module != nil || folder == "Sources" else { continue }
                    let text = try String(contentsOf: url, encoding: .utf8)
                    articles["\(folder)/\(path)"] = text
                    if let module, path.hasSuffix("/\(module).docc/\(module).md") { pages[module] = text }
                }
            }
        }
        files.sort { $0.path < $1.path }
    }

    /// The repository that contains this file.
    static func own() throws -> Repository {
        let root = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        return try Repository(at: root)
    }

    private static func isDirectory(_ url: URL) -> Bool {
        (try? url.resourceValues(forKeys: [.isDirectoryKey]))?.isDirectory == true
    }
}
