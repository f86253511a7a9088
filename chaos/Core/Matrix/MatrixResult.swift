internal import JSON

/// The result of one run of a matrix.
public struct MatrixResult: Hashable, Sendable {
    public var name = ""
    public var isGood = false
    /// The last output line of the run.
    public var summary = ""
    /// All 0 if the run had no result.
    public var totals = Totals()

    public init(name: String, isGood: Bool, summary: String, totals: Totals) {
        (self.name, self.isGood, self.summary, self.totals) = (name, isGood, summary, totals)
    }

    public var verdict: Verdict {
        isGood ? .pass : summary.hasPrefix("\(Verdict.inconclusive)") ? .inconclusive : .fail
    }

    /// A JSON object in UTF-8, without a line feed.
    public var line: [UInt8] { json.encoded }

    var json: JSONValue {
        .members([
            "name": .text(name), "isGood": .flag(isGood), "summary": .text(summary), Totals.name: totals.json,
        ])
    }

    /// Returns nil if the line is incomplete.
    public init?(line: some Sequence<UInt8>) {
        let result = Array(line).withUnsafeBytes { bytes in
            var reader = JSONReader(bytes)
            return try? Self(&reader)
        }
        guard let result else { return nil }
        self = result
    }

    private init(_ reader: inout JSONReader) throws(JSONError) {
        try reader.beginObject()
        while let name = try reader.nextName() {
            switch name {
            case "name": self.name = try reader.readString()
            case "isGood": isGood = try reader.readBool()
            case "summary": summary = try reader.readString()
            case Totals.name: totals = try Totals(&reader)
            default: try reader.skipValue()
            }
        }
    }
}
