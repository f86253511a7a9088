/// Prints what decodes and encodes a message: a table, or two functions.
///
/// The functions say `self`, because a field may have the name of one of their variables.
enum CodecPrinter {
    static func table(of message: Message) -> Lines {
        ["public static let name = \"\(message.fullName)\""]
            + .list("public static let fields: MessageFields<Self> = [", message.fields.map(entry))
    }

    static func decoder(of message: Message) -> Lines {
        let cases = message.fields.map { "case \($0.number): \(reading($0))" }
        let choice = ["switch field {"] + cases + ["default: try reader.skipField()", "}"]
        return .block(
            "public mutating func merge(from reader: inout ProtobufReader) throws(ProtobufError) {",
            .block("while let field = try reader.nextField() {", choice))
    }

    static func encoder(of message: Message) -> Lines {
        .block("public func encode(to bytes: inout [UInt8]) {", message.properties.flatMap(writing))
    }

    /// A call of one of the constructors of `MessageField`.
    private static func entry(for field: Field) -> String {
        let path = "\\.\(field.swiftName)"
        if field.isHeader {
            let isOwn = field.type.target?.fullName == "\(Message.ownPackage).Header"
            return isOwn ? ".header(\(path))" : ".responseHeader(\(path))"
        }
        var kind = field.type.kind
        if field.isRepeated { kind = field.type.scalar == .bytes ? "byteStrings" : kind + "s" }
        var arguments = ["\(field.number)", "\"\(field.name)\""]
        if let target = field.type.target, !field.type.isMessage { arguments.append("\"\(target.fullName)\"") }
        return ".\(kind)(\(arguments.joined(separator: ", ")), \(path))"
    }

    private static func reading(_ field: Field) -> String {
        let name = field.swiftName
        guard let oneof = field.oneof else {
            return field.isRepeated ? "try reader.append(to: &self.\(name))" : "try reader.read(into: &self.\(name))"
        }
        if field.type.isMessage {
            return "try reader.read(into: &self.\(oneof.swiftName), as: \(oneof.swiftType).\(name)) "
                + "{ if case .\(name)(let held) = $0 { held } else { nil } }"
        }
        let (function, value) = readingOfMember(field.type)
        return "if let value = try reader.\(function)() { self.\(oneof.swiftName) = .\(name)(\(value)) }"
    }

    /// The function that reads a scalar or an enum in a oneof, and the conversion of its result `value`.
    private static func readingOfMember(_ type: TypeName) -> (function: String, value: String) {
        switch type.scalar {
        case .bytes: ("readBytes", "value")
        case .string: ("readString", "value")
        case .bool: ("readVarint", "value != 0")
        case .int64: ("readVarint", "Int64(bitPattern: value)")
        case .int32, .uint32, .uint64: ("readVarint", "\(type.swiftName)(truncatingIfNeeded: value)")
        case nil: ("readVarint", "\(type.swiftName)(rawValue: Int32(truncatingIfNeeded: value))")
        }
    }

    private static func writing(_ property: Property) -> Lines {
        guard property.oneof != nil else {
            let field = property.fields[0]
            let function = field.isRepeated ? "appendElements" : "appendField"
            return ["bytes.\(function)(\(field.number), self.\(property.name))"]
        }
        let cases = property.fields.map { "case .\($0.swiftName)(let value): bytes.appendElement(\($0.number), value)" }
        return ["switch self.\(property.name) {"] + cases + ["case nil: break", "}"]
    }
}
