internal import EtcdAPI
internal import HoldfastAPI
internal import JSON
internal import Protobuf

/// Formats responses as etcdctl does, which uses Go's JSON encoder on the protobuf structs: names of the protocol, numbers as numbers, enums by
/// number, bytes in base64, and no zero values.
enum ResponseJSON {
    /// - Parameter name: the message's name in ``APISchema``.
    static func value(_ message: some ProtobufMessage, _ name: String) -> JSONValue {
        .object(members(message, name))
    }

    static func members(_ message: some ProtobufMessage, _ name: String) -> [(name: String, value: JSONValue)] {
        message.encoded().withUnsafeBytes { members($0, name) }
    }

    private static func members(
        _ bytes: UnsafeRawBufferPointer, _ name: String
    ) -> [(name: String, value: JSONValue)] {
        guard let descriptor = APISchema.message(name) else { return [] }
        var found: [Int: [JSONValue]] = [:]
        var reader = ProtobufReader(bytes, limits: .response)
        // Decoding cannot fail, because the bytes were encoded here.
        while let number = (try? reader.nextField()) ?? nil {
            guard let field = descriptor.fields.first(where: { $0.number == number }),
                let values = try? values(of: field, in: &reader)
            else {
                try? reader.skipField()
                continue
            }
            found[number, default: []] += values
        }
        return descriptor.fields.compactMap { field in
            guard let values = found[field.number], let last = values.last else { return nil }
            guard let oneof = field.oneof else { return (field.name, field.isRepeated ? .array(values) : last) }
            return (goName(oneof), .object([(field.name, last)]))
        }
    }

    private static func values(
        of field: FieldDescriptor, in reader: inout ProtobufReader
    ) throws(ProtobufError) -> [JSONValue] {
        switch field.kind {
        case .string: return try reader.readString().map { [.text($0)] } ?? []
        case .bytes: return try reader.readBytes().map { [.bytes($0)] } ?? []
        case .message(let name): return try reader.readSlice().map { [.object(members($0, name))] } ?? []
        case .bool, .int32, .int64, .uint32, .uint64, .enumeration:
            var numbers: [UInt64] = []
            if field.isRepeated {
                try reader.forEachVarint { numbers.append($0) }
            } else if let number = try reader.readVarint() {
                numbers = [number]
            }
            return numbers.map { number in
                switch field.kind {
                case .bool: .flag(number != 0)
                case .uint32, .uint64: .unsigned(number)
                default: .number(Int64(bitPattern: number))
                }
            }
        }
    }

    /// The name that Go generates for a oneof: `response` becomes `Response`.
    private static func goName(_ name: String) -> String {
        name.split(separator: "_").map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
    }
}
