internal import Bytes

/// A JSON value to write. The members of objects keep their order.
public enum JSONValue: Sendable {
    case object([(name: String, value: JSONValue)])
    case array([JSONValue])
    case text(String)
    /// Written as base64, because JSON strings cannot hold arbitrary bytes.
    case bytes([UInt8])
    case number(Int64)
    /// For identifiers that use all 64 bits.
    case unsigned(UInt64)
    /// A number that is already formatted, such as 1.50.
    case decimal(String)
    case flag(Bool)
    /// Any value that is already JSON.
    case formatted([UInt8])

    public static func number(_ number: Int) -> Self { .number(Int64(number)) }

    /// An object without the members whose value is nil: etcdctl leaves out zero values, too.
    public static func members(_ members: KeyValuePairs<String, JSONValue?>) -> Self {
        .object(members.compactMap { name, value in value.map { (name, $0) } })
    }

    /// For a long array: each value is written at once, so that there is never a tree of all.
    public static func array<Element>(of elements: [Element], _ value: (Element) -> JSONValue) -> Self {
        var bytes: [UInt8] = []
        append(elements, between: "[", "]", to: &bytes) { value($0).append(to: &$1) }
        return .formatted(bytes)
    }

    /// The JSON text, on one line.
    public var encoded: [UInt8] {
        var bytes: [UInt8] = []
        append(to: &bytes)
        return bytes
    }

    private func append(to bytes: inout [UInt8]) {
        switch self {
        case .object(let members):
            Self.append(members, between: "{", "}", to: &bytes) { member, bytes in
                bytes.appendJSONString(member.name)
                bytes.appendJSON(":")
                member.value.append(to: &bytes)
            }
        case .array(let values): Self.append(values, between: "[", "]", to: &bytes) { $0.append(to: &$1) }
        case .text(let text): bytes.appendJSONString(text)
        case .bytes(let value):
            bytes.appendJSON("\"")
            value.withUnsafeBytes { Base64.standard.append($0, to: &bytes) }
            bytes.appendJSON("\"")
        case .number(let number): bytes.appendJSONNumber(number)
        case .unsigned(let number): bytes.appendJSONNumber(number)
        case .decimal(let number): bytes += Array(number.utf8)
        case .flag(let isTrue): bytes.appendJSON(isTrue ? "true" : "false")
        case .formatted(let json):
            // With room for what closes it, so that a large value is copied only once.
            if json.count > bytes.capacity { bytes.reserveCapacity(bytes.count + json.count + 256) }
            bytes += json
        }
    }

    private static func append<Element>(
        _ elements: [Element], between open: StaticString, _ close: StaticString, to bytes: inout [UInt8],
        _ body: (Element, inout [UInt8]) -> Void
    ) {
        bytes.appendJSON(open)
        for (position, element) in elements.enumerated() {
            if position > 0 { bytes.appendJSON(",") }
            body(element, &bytes)
        }
        bytes.appendJSON(close)
    }
}
