internal import Bytes
internal import CommandCore
internal import Holdfast
internal import LinuxSystem

/// The keys in a file of `export`, or one side of a plan.
struct ExportedKeys: RangeSource {
    /// All passes read the same file, even if another export replaces it.
    final class OpenFile {
        let file: File

        init(_ path: String) throws {
            file = try File.openFollowingLinks(path)
            guard (try? file.read(1, at: 0)) != nil else {
                throw CommandError(
                    "\(path.printable) is not a regular file. If it is a pipe, write its data to a file first.")
            }
        }
    }

    private(set) var parser: ExportParser
    private let opened: OpenFile
    private let advice: String
    /// Nil after the end.
    private var offset: Int? = 0

    init(_ opened: OpenFile, side: RangeComparison.Side = .expected, advice: String) {
        (self.opened, self.advice, parser) = (opened, advice, ExportParser(side: side))
    }

    mutating func nextPage() throws -> [RangeEntry]? {
        guard let start = offset else { return nil }
        let bytes = try opened.file.read(1 << 20, at: start)
        offset = bytes.isEmpty ? nil : start + bytes.count
        do throws(ExportParser.ParseError) {
            guard bytes.isEmpty else { return try parser.add(bytes) }
            try parser.finish()
            return nil
        } catch {
            throw CommandError("\(opened.file.path.printable), line \(error.line): \(error.text). \(advice)")
        }
    }
}
