/// Lines of output, which may contain any bytes.
struct Lines: Sendable {
    private(set) var bytes: [UInt8] = []

    init() {}

    init(_ lines: String...) { for line in lines { add(line) } }

    init(_ lines: some Sequence<String>) { for line in lines { add(line) } }

    mutating func add(_ line: String) { add(Array(line.utf8)) }

    mutating func add(_ line: [UInt8]) {
        bytes += line
        bytes.append(UInt8(ascii: "\n"))
    }

    mutating func add(_ lines: Lines) { bytes += lines.bytes }
}
