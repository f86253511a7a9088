import Foundation

/// A checkout, with the mutations that it has.
struct SourceTree {
    private let root: URL
    let mutations: [Mutation]

    private static let folders = ["Sources", "Tests", "cluster", "chaos"]

    init(at root: URL) throws {
        self.root = root
        mutations = try Self.files(in: "Tests/Mutations/Edits", of: root).map { path in
            let file = root.appending(path: path)
            return try Mutation(String(contentsOf: file, encoding: .utf8), fileName: file.lastPathComponent)
        }
        guard !mutations.isEmpty else { throw MutationError("\(root.path) has no mutations in Tests/Mutations/Edits") }
    }

    /// The text of each file that a mutation or the switch changes, by its path.
    func mutatedFiles() throws -> [String: String] {
        let switchText = try String(contentsOf: root.appending(path: "Tests/Mutations/switch.edit"), encoding: .utf8)
        let edits =
            try Edit.parse(switchText.split(separator: "\n"), origin: "switch.edit") + mutations.flatMap(\.edits)
        var texts: [String: String] = [:]
        for (path, edits) in Dictionary(grouping: edits, by: \.path) {
            let original = (try? String(contentsOf: root.appending(path: path), encoding: .utf8)) ?? ""
            var file = EditedFile(original, path: path)
            for edit in edits { try file.apply(edit) }
            texts[path] = file.text
        }
        return texts
    }

    /// Makes `folder` a copy of the package with all mutations. Files that are up to date keep their times, so the
    /// next build there compiles only what has changed.
    func copyMutated(to folder: URL) throws {
        var contents = try mutatedFiles().mapValues { Data($0.utf8) }
        for path in ["Package.swift"] + Self.folders.flatMap({ Self.files(in: $0, of: root) })
        where contents[path] == nil {
            contents[path] = try Data(contentsOf: root.appending(path: path))
        }
        for path in Self.folders.flatMap({ Self.files(in: $0, of: folder) }) where contents[path] == nil {
            try FileManager.default.removeItem(at: folder.appending(path: path))
        }
        for (path, content) in contents {
            let file = folder.appending(path: path)
            guard (try? Data(contentsOf: file)) != content else { continue }
            let parent = file.deletingLastPathComponent()
            try FileManager.default.createDirectory(at: parent, withIntermediateDirectories: true)
            try content.write(to: file)
        }
    }

    /// The paths of the regular files in a folder and below it, from `root`.
    private static func files(in folder: String, of root: URL) -> [String] {
        guard let entries = FileManager.default.enumerator(atPath: root.appending(path: folder).path) else { return [] }
        var paths: [String] = []
        for case let path as String in entries
        where entries.fileAttributes?[.type] as? FileAttributeType == .typeRegular {
            paths.append("\(folder)/\(path)")
        }
        return paths.sorted()
    }
}
