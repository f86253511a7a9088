internal import Bytes
internal import EtcdAPI
internal import HoldfastAPI
package import JSON
package import Protobuf
internal import Synchronization

/// Formats responses as etcdctl does, which uses Go's JSON encoder on the protobuf structs: names of the protocol, numbers as numbers, enums by
/// number, bytes in base64, and no zero values.
package enum ResponseJSON {
    /// - Parameter name: the message's name in ``APISchema``.
    package static func value(_ message: some ProtobufMessage, _ name: String) -> JSONValue {
        .object(members(message, name))
    }

    /// The values are formatted already, because a tree of many keys would be several times as large as its text.
    static func members(_ message: some ProtobufMessage, _ name: String) -> [(name: String, value: JSONValue)] {
        message.encoded().withUnsafeBytes { bytes in
            var reader = MemberReader(bytes, fields(of: name))
            var members: [(name: String, value: JSONValue)] = []
            while let name = reader.name {
                var json: [UInt8] = []
                reader.takeValue(appendingTo: &json)
                members.append((name, .formatted(json)))
            }
            return members
        }
    }

    private static let known = Mutex<[String: [FieldDescriptor]]>([:])

    private static func fields(of name: String) -> [FieldDescriptor] {
        known.withLock { known in
            if let fields = known[name] { return fields }
            let fields = APISchema.message(name)?.fields ?? []
            known[name] = fields
            return fields
        }
    }

    /// The members of one object. Its bytes were encoded here, so they are valid, and the elements of a repeated field follow each other.
    private struct MemberReader: ~Copyable {
        private var reader: ProtobufReader
        private let fields: [FieldDescriptor]
        /// The position of the reader's field in `fields`; nil at the end.
        private var place: Int?

        init(_ bytes: UnsafeRawBufferPointer, _ fields: [FieldDescriptor]) {
            reader = ProtobufReader(bytes, limits: .response)
            self.fields = fields
            advance()
        }

        /// The name of the next member; nil at the end.
        var name: String? {
            guard let place else { return nil }
            guard let oneof = fields[place].oneof else { return fields[place].name }
            // Go makes `Response` of the oneof `response`.
            return oneof.split(separator: "_").map { $0.prefix(1).uppercased() + $0.dropFirst() }.joined()
        }

        private mutating func advance() {
            while let number = try? reader.nextField() {
                place = fields.indices.first { [fields] in fields[$0].number == number }
                if place != nil { return }
                try? reader.skipField()
            }
            place = nil
        }

        mutating func takeValue(appendingTo json: inout [UInt8]) {
            guard let first = place else { return }
            let (kind, isRepeated, isInOneof) = (
                fields[first].kind, fields[first].isRepeated, fields[first].oneof != nil
            )
            if isInOneof {
                json.appendJSON("{")
                json.appendJSONString(fields[first].name)
                json.appendJSON(":")
            }
            if isRepeated { json.appendJSON("[") }
            var inner: [FieldDescriptor] = []
            if case .message(let name) = kind { inner = ResponseJSON.fields(of: name) }
            repeat {
                try? takeElements(kind, inner, appendingTo: &json)
                advance()
            } while place == first
            // Each element is followed by a comma.
            json.removeLast()
            if isRepeated { json.appendJSON("]") }
            if isInOneof { json.appendJSON("}") }
        }

        /// Takes one element, or all of a packed field.
        private mutating func takeElements(
            _ kind: FieldDescriptor.Kind, _ inner: [FieldDescriptor], appendingTo json: inout [UInt8]
        ) throws(ProtobufError) {
            switch kind {
            case .string: json.appendJSONString(try reader.readString() ?? "")
            case .bytes:
                json.appendJSON("\"")
                if let bytes = try reader.readSlice() { Base64.standard.append(bytes, to: &json) }
                json.appendJSON("\"")
            case .message:
                var object = MemberReader(try reader.readSlice() ?? .init(start: nil, count: 0), inner)
                json.appendJSON("{")
                while let name = object.name {
                    json.appendJSONString(name)
                    json.appendJSON(":")
                    object.takeValue(appendingTo: &json)
                    if object.place != nil { json.appendJSON(",") }
                }
                json.appendJSON("}")
            case .bool, .int32, .int64, .uint32, .uint64, .enumeration:
                return try reader.forEachVarint { number in
                    switch kind {
                    case .bool: json.appendJSON(number == 0 ? "false" : "true")
                    case .uint32, .uint64: json.appendJSONNumber(number)
                    default: json.appendJSONNumber(Int64(bitPattern: number))
                    }
                    json.appendJSON(",")
                }
            }
            json.appendJSON(",")
        }
    }
}
