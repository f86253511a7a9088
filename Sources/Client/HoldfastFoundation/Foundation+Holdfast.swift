public import FoundationEssentials
@_exported public import Holdfast

extension Data: KeyConvertible, ValueConvertible {
    public var asKey: Key { Key([UInt8](self)) }
    public var asValue: Value { Value([UInt8](self)) }
}

extension Key {
    public var data: Data { Data(bytes) }
}

extension ValueConvertible where Self == Value {
    /// The value as JSON. Keys are sorted, so equal values have equal bytes, as comparisons and request IDs need.
    /// A `Set`, and a dictionary whose keys are neither `String` nor `Int`, encode themselves in random order: use sorted arrays there.
    ///
    /// - Throws: ``HoldfastError/Code/invalidArgument`` if the value cannot be encoded.
    public static func json(_ value: some Encodable) throws(HoldfastError) -> Value {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        encoder.dateEncodingStrategy = .custom { date, encoder in try date.exactText.encode(to: encoder) }
        do {
            return try encoder.encode(value).asValue
        } catch {
            throw HoldfastError(.invalidArgument, .notApplied, "cannot encode \(type(of: value)) as JSON: \(error)")
        }
    }
}

extension Date {
    /// ISO 8601, with the fraction of the second that Foundation's strategy drops.
    fileprivate var exactText: String {
        let seconds = timeIntervalSinceReferenceDate.rounded(.down)
        let whole = Date(timeIntervalSinceReferenceDate: seconds).ISO8601Format()
        let nanoseconds = Int(exactly: ((timeIntervalSinceReferenceDate - seconds) * 1e9).rounded(.down)) ?? 0
        return nanoseconds == 0 ? whole : "\(whole.dropLast()).\(String(1_000_000_000 + nanoseconds).dropFirst())Z"
    }
}

extension Value {
    public var data: Data { Data(bytes) }

    /// Reads the value as JSON, with dates in ISO 8601.
    ///
    /// - Throws: ``HoldfastError/Code/failedPrecondition`` if the value is something else.
    public func decoded<Decoded: Decodable>(as type: Decoded.Type = Decoded.self) throws(HoldfastError) -> Decoded {
        let decoder = JSONDecoder()
        decoder.dateDecodingStrategy = .iso8601
        do {
            return try decoder.decode(type, from: data)
        } catch {
            throw HoldfastError(.failedPrecondition, .notApplied, "the value is not the JSON of \(type): \(error)")
        }
    }
}

extension RequestID {
    /// A request ID that the application has chosen. It is rejected once `date` is more than ``RequestID/lifetime``
    /// ago.
    public init(_ name: String, createdAt date: Date) {
        self.init(name, createdAt: Int64(exactly: date.timeIntervalSince1970.rounded(.down)) ?? 0)
    }
}
