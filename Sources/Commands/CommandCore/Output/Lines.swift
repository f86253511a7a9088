internal import JSON

/// Lines of output. A `String` always takes one line, so no name in it can make a row appear. Bytes are data, and stay as they are.
package struct Lines: Sendable {
    package private(set) var bytes: [UInt8] = []

    package init() {}

    package init(_ lines: String...) { for line in lines { add(line) } }

    package init(_ lines: some Sequence<String>) { for line in lines { add(line) } }

    init(json: JSONValue) {
        bytes = json.encoded
        bytes.append(UInt8(ascii: "\n"))
    }

    package mutating func add(_ line: String) {
        bytes += VisibleText.line(line).utf8
        bytes.append(UInt8(ascii: "\n"))
    }

    package mutating func add(_ line: [UInt8]) {
        bytes += line
        bytes.append(UInt8(ascii: "\n"))
    }

    package mutating func add(_ lines: Lines) { bytes += lines.bytes }
}
