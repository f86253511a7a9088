/// The scalar types that the API uses.
enum Scalar: String {
    case bool, int32, int64, uint32, uint64, string, bytes

    var swiftType: String {
        switch self {
        case .bool: "Bool"
        case .int32: "Int32"
        case .int64: "Int64"
        case .uint32: "UInt32"
        case .uint64: "UInt64"
        case .string: "String"
        case .bytes: "[UInt8]"
        }
    }

    var zero: String {
        switch self {
        case .bool: "false"
        case .int32, .int64, .uint32, .uint64: "0"
        case .string: "\"\""
        case .bytes: "[]"
        }
    }
}

extension TypeName {
    var scalar: Scalar? { Scalar(rawValue: written) }
    var isMessage: Bool { target != nil && target?.zero == nil }
    var swiftName: String { target?.swiftName ?? scalar?.swiftType ?? written }
    /// The case of `FieldDescriptor.Kind`.
    var kind: String { scalar?.rawValue ?? (isMessage ? "message" : "enumeration") }
}

extension Field {
    /// Whether it is the header with which a response begins.
    var isHeader: Bool { number == 1 && name == "header" && !isRepeated && type.swiftName == "ResponseHeader" }
}

/// A stored property of a message: a field, or a whole oneof.
struct Property {
    let name: String
    let type: String
    let zero: String
    let comment: [String]
    /// The field, or the members of the oneof.
    var fields: [Field]

    var oneof: Oneof? { fields[0].oneof }

    init(_ field: Field) {
        fields = [field]
        name = field.oneof?.swiftName ?? field.swiftName
        comment = field.oneof?.comment ?? field.comment
        if let oneof = field.oneof {
            type = "\(oneof.swiftType)?"
            zero = "nil"
        } else if field.isRepeated {
            type = "[\(field.type.swiftName)]"
            zero = "[]"
        } else if field.type.isMessage {
            type = "\(field.type.swiftName)?"
            zero = "nil"
        } else {
            type = field.type.swiftName
            zero = field.type.scalar?.zero ?? ".\(field.type.target?.zero ?? "")"
        }
    }
}

extension Message {
    /// The protocol from which a message has its decoder and its encoder.
    enum Conformance: String {
        case described = "DescribedMessage"
        case empty = "EmptyMessage"
        case header = "HeaderMessage"
        /// The type has these functions itself.
        case plain = "ProtobufMessage"
    }

    /// Holdfast's own messages have a table even without fields, because members and clients use its `name`.
    var conformance: Conformance {
        if code == .byHand { return .plain }
        if !isOwn, fields.isEmpty { return .empty }
        if !isOwn, fields.map(\.name) == ["header"], fields[0].number == 1 { return .header }
        return code == .table ? .described : .plain
    }

    var properties: [Property] {
        var properties: [Property] = []
        for field in fields {
            if let oneof = field.oneof, properties.last?.oneof?.name == oneof.name {
                properties[properties.count - 1].fields.append(field)
            } else {
                properties.append(Property(field))
            }
        }
        return properties
    }
}
