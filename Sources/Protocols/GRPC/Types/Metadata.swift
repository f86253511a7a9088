internal import Bytes
public import HPACK

/// The custom metadata of a call: its header fields without those that HTTP/2 and gRPC define.
///
/// Values of names that end in `-bin` are bytes, sent as base64. Other values are ASCII.
public struct Metadata: Sendable, Equatable {
    /// The fields as they are sent.
    public private(set) var fields = HeaderList()

    public init() {}

    /// Takes the fields that are not reserved. Reserved are pseudo-header fields, `content-type`, `te`, `user-agent`,
    /// and `grpc-…` except `grpc-status-details-bin`.
    public init(from fields: HeaderList) {
        for index in 0..<fields.count {
            let name = fields.name(at: index)
            guard !Self.isReserved(name) else { continue }
            self.fields.append(name: name, value: fields.value(at: index))
        }
    }

    /// Header fields that gRPC itself defines, to be sent without a check.
    init(unchecked fields: HeaderList) { self.fields = fields }

    public var isEmpty: Bool { fields.isEmpty }

    /// Adds an ASCII value; for a name that ends in `-bin`, adds the text's bytes. The name must be lower case.
    public mutating func append(_ name: String, _ value: String, isSensitive: Bool = false) {
        append(name, Array(value.utf8), isSensitive: isSensitive)
    }

    public mutating func append(_ name: String, _ value: [UInt8], isSensitive: Bool = false) {
        fields.append(
            name: Array(name.utf8), value: name.hasSuffix("-bin") ? Base64.standard.encode(value) : value,
            marks: isSensitive ? .sensitive : .transient)
    }

    /// For a field that most calls of a connection have. The connection sends it in full only once.
    public mutating func append(_ name: [UInt8], constant value: [UInt8]) {
        fields.append(name: name, value: value, marks: [])
    }

    /// The first value of `name`. For a `-bin` name these are the decoded bytes; values that are not base64 are skipped.
    public func first(_ name: String) -> [UInt8]? { all(name).first }

    /// All values of `name` in order. A `-bin` field may have several values, separated by commas.
    public func all(_ name: String) -> [[UInt8]] {
        let bytes = Array(name.utf8)
        let isBinary = name.hasSuffix("-bin")
        var values: [[UInt8]] = []
        for index in 0..<fields.count where fields.name(at: index) == bytes {
            let value = fields.value(at: index)
            if isBinary {
                for part in value.split(separator: UInt8(ascii: ","), omittingEmptySubsequences: false) {
                    if let decoded = Base64.standard.decode(part) { values.append(decoded) }
                }
            } else {
                values.append(value)
            }
        }
        return values
    }

    private static func isReserved(_ name: [UInt8]) -> Bool {
        name.first == UInt8(ascii: ":") || reserved.contains(name)
            || (name.starts(with: Array("grpc-".utf8)) && name != details)
    }

    private static let details = Array("grpc-status-details-bin".utf8)
    private static let reserved: [[UInt8]] = ["content-type", "te", "user-agent"].map { Array($0.utf8) }
}
