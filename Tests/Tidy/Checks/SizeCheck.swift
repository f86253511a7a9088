/// Limits the length of files, so that each is easy to understand. Generated files have no limit.
enum SizeCheck {
    static let linesMax = 500

    static func violations(in repository: Repository) -> [String] {
        repository.sources.filter { $0.lineCount > linesMax && !isGenerated($0) }
            .map { "\($0.path) has \($0.lineCount) lines, \(linesMax) at most" }
    }

    /// `APIGeneratorTests` reject any other file in these folders.
    private static func isGenerated(_ file: SourceFile) -> Bool {
        file.layer == "API" && file.folders.last == "Generated"
    }
}
