import LinuxSystem

/// A directory that is removed with its contents when this value is released.
final class TemporaryFolder: Sendable {
    private let name = "holdfast-test-\(String(SystemRandom.seed(), radix: 36))"

    var path: String { "/tmp/\(name)" }

    init() throws { _ = try Directory.create(path) }

    deinit { try? Directory.open("/tmp").removeTree(DirectoryItem(name: name, kind: .directory, size: 0)) }

    /// The names in the directory, or in one below it.
    func names(in folder: String = ".") throws -> [String] {
        try Directory.open("\(path)/\(folder)").items().map(\.name)
    }
}
