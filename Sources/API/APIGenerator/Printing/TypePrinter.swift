/// Prints the Swift types of messages and enums.
enum TypePrinter {
    /// The struct of a message, followed by its enums.
    static func lines(of message: Message) -> Lines {
        let properties = message.properties
        let storage = properties.flatMap { property -> Lines in
            let initial = property.zero == "nil" ? "" : " = \(property.zero)"
            return .documentation(property.comment) + ["public var \(property.name): \(property.type)\(initial)"]
        }
        var parts = properties.map(cases)
        parts += [storage, ["public init() {}"], initializer(of: message)]
        switch message.conformance {
        case .described: parts.append(CodecPrinter.table(of: message))
        case .plain: parts += [CodecPrinter.decoder(of: message), CodecPrinter.encoder(of: message)]
        case .empty, .header: break
        }
        let start = "public struct \(message.swiftName): \(message.conformance.rawValue) {"
        let type = Lines.documentation(message.comment) + .block(start, .paragraphs(parts))
        return .paragraphs([type] + message.enums.map { lines(of: $0, in: message) })
    }

    static func lines(of value: Enumeration, in message: Message?) -> Lines {
        var scope = value.swiftName(in: message).split(separator: ".")
        let name = scope.removeLast()
        let values = value.values.enumerated().flatMap { number, value -> Lines in
            .documentation(value.comment) + ["public static let \(value.swiftName) = Self(rawValue: \(number))"]
        }
        let body = Lines.paragraphs([
            ["public var rawValue: Int32"],
            ["@inlinable @inline(__always)", "public init(rawValue: Int32) { self.rawValue = rawValue }"],
            values,
            ["public static var definedNumbers: ClosedRange<Int32> { 0...\(value.values.count - 1) }"],
        ])
        let type = Lines.documentation(value.comment) + .block("public struct \(name): ProtobufEnum {", body)
        return scope.isEmpty ? type : .block("extension \(scope.joined(separator: ".")) {", type)
    }

    /// The enum of a oneof; nothing for another property.
    private static func cases(of property: Property) -> Lines {
        guard let oneof = property.oneof else { return [] }
        let cases = property.fields.flatMap { field -> Lines in
            .documentation(field.comment) + ["case \(field.swiftName)(\(field.type.swiftName))"]
        }
        return .block("public enum \(oneof.swiftType): Sendable, Equatable {", cases)
    }

    /// Holdfast's own messages have no memberwise initializer, because they are many and it takes time to compile.
    private static func initializer(of message: Message) -> Lines {
        guard !message.isOwn, [.described, .plain].contains(message.conformance) else { return [] }
        var parameters = message.properties.map { "\($0.name): \($0.type) = \($0.zero)," }
        parameters[parameters.count - 1].removeLast()
        let assignments = message.properties.map { "self.\($0.name) = \($0.name)" }
        return Lines.block("public init(", parameters, end: "").dropLast() + Lines.block(") {", assignments)
    }
}
