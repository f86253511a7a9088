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
    ///
    /// - Throws: ``HoldfastError/Code/invalidArgument`` if the value cannot be encoded.
    public static func json(_ value: some Encodable) throws(HoldfastError) -> Value {
        let encoder = JSONEncoder()
        encoder.outputFormatting = [.sortedKeys, .withoutEscapingSlashes]
        encoder.dateEncodingStrategy = .iso8601
        do {
            return try encoder.encode(value).asValue
        } catch {
            throw HoldfastError(.invalidArgument, .notApplied, "cannot encode \(type(of: value)) as JSON: \(error)")
        }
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
    /// An ID of the application, which is rejected once `date` is longer ago than ``RequestID/lifetime``.
    public init(_ name: String, createdAt date: Date) {
        self.init(name, createdAt: Int64(exactly: date.timeIntervalSince1970.rounded(.down)) ?? 0)
    }
}
