internal import JSON

extension Totals {
    /// The name of this object in the object that contains it.
    static let name = "totals"

    private static let members: [(name: String, path: any WritableKeyPath<Totals, Int> & Sendable)] = [
        ("operations", \.operations), ("faults", \.faults), ("kills", \.kills), ("acknowledgedWrites", \.writes),
        ("lostWrites", \.lost), ("doubledWrites", \.doubled), ("anomalies", \.anomalies),
    ]

    var json: JSONValue { .object(Self.members.map { ($0.name, .number(self[keyPath: $0.path])) }) }

    /// Reads the totals from the output of ``Report/json``; returns nil if the input is something else.
    public init?(record: [UInt8]) {
        let totals = record.withUnsafeBytes { bytes in
            var reader = JSONReader(bytes)
            return try? Self.find(&reader)
        }
        guard let totals else { return nil }
        self = totals
    }

    private static func find(_ reader: inout JSONReader) throws(JSONError) -> Self? {
        try reader.beginObject()
        while let name = try reader.nextName() {
            if name == Self.name { return try Self(&reader) }
            try reader.skipValue()
        }
        return nil
    }

    init(_ reader: inout JSONReader) throws(JSONError) {
        try reader.beginObject()
        while let name = try reader.nextName() {
            if let member = Self.members.first(where: { $0.name == name }) {
                self[keyPath: member.path] = try reader.readInteger()?.int64.map { Int($0) } ?? 0
            } else {
                try reader.skipValue()
            }
        }
    }
}
