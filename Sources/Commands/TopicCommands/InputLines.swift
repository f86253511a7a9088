internal import CommandCore
internal import Holdfast
internal import LinuxSystem

/// The lines of standard input as they arrive, without their line endings and a byte order mark.
struct InputLines {
    /// Far above any limit of a request.
    static let lineBytesMax = 64 << 20
    private static let (lineFeed, carriageReturn) = (UInt8(ascii: "\n"), UInt8(ascii: "\r"))

    private let console: Console
    private let waitsForEnd: Bool
    /// The beginning of the next line.
    private var rest: [UInt8] = []
    private var isAtStart = true
    private var isAtEnd = false

    init(_ console: Console, waitsForEnd: Bool) { (self.console, self.waitsForEnd) = (console, waitsForEnd) }

    /// Blocks until there is at least one line; nil at the end.
    ///
    /// - Parameter count: the lines that were published, for a message.
    mutating func next(after count: Int) throws -> [Value]? {
        while !isAtEnd {
            let read = waitsForEnd ? nil : console.readArrived
            let part = try read?() ?? console.readInput()
            isAtEnd = read == nil || part.isEmpty
            let end = isAtEnd ? part.count : part.lastIndex(of: Self.lineFeed).map { $0 + 1 }
            rest += part[..<(end ?? part.count)]
            guard let end else {
                guard rest.count > Self.lineBytesMax else { continue }
                throw CommandError(
                    "line \(count + 1) has more than 64 MiB. The \(count) lines before it were published.")
            }
            defer { (rest, isAtStart) = (Array(part[end...]), false) }
            let text = isAtStart ? FileText.unmarked(rest[...]) : rest[...]
            var lines = text.split(separator: Self.lineFeed, omittingEmptySubsequences: false)
            if lines.last?.isEmpty == true { lines.removeLast() }
            if !lines.isEmpty { return lines.map { Value(Array($0.dropLast($0.last == Self.carriageReturn ? 1 : 0))) } }
        }
        return nil
    }
}
