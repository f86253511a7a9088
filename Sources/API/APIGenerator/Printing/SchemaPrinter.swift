/// Prints the descriptors of `APISchema`, from which reflection and the JSON API follow.
enum SchemaPrinter {
    /// The descriptors of the messages of one definition.
    static func lines(of file: ProtoFile) -> Lines {
        let start = "static let \(listName(of: file)): [MessageDescriptor] = ["
        return .block("extension APISchema {", .block(start, file.messages.flatMap(descriptor), end: "]"))
    }

    /// The served files, and the lists of messages that they consist of.
    static func lines(ofAll files: [ProtoFile]) -> Lines {
        let served = unique(files.map(\.servedName)).flatMap { name in
            descriptor(of: files.filter { $0.servedName == name })
        }
        let body = Lines.paragraphs([
            ["/// The files that reflection serves."]
                + .block("public static let files: [FileDescriptor] = [", served, end: "]"),
            ["/// The messages of each definition. A list is built when its function is first called."]
                + .list(
                    "static let messageLists: [@Sendable () -> [MessageDescriptor]] = [",
                    files.map { "{ \(listName(of: $0)) }" }),
        ])
        return .block("extension APISchema {", body)
    }

    private static func listName(of file: ProtoFile) -> String { SwiftNames.property("messages_\(file.baseName)") }

    /// A table provides the descriptor of its message.
    private static func descriptor(of message: Message) -> Lines {
        guard message.conformance != .described else { return ["\(message.swiftName).descriptor,"] }
        return .list("MessageDescriptor(\"\(message.fullName)\", [", message.fields.map(descriptor), end: "]),")
    }

    private static func descriptor(of field: Field) -> String {
        var arguments = ["\(field.number)", "\"\(field.name)\""]
        if let target = field.type.target { arguments.append("\"\(target.fullName)\"") }
        if let oneof = field.oneof { arguments.append("oneof: \"\(oneof.name)\"") }
        if field.isRepeated { arguments.append("repeated: true") }
        return ".\(field.type.kind)(\(arguments.joined(separator: ", ")))"
    }

    /// The one file as which these definitions are served.
    private static func descriptor(of parts: [ProtoFile]) -> Lines {
        let name = parts[0].servedName
        let fieldTypes = parts.flatMap(\.messages).flatMap(\.fields).map(\.type)
        let methodTypes = parts.flatMap(\.services).flatMap(\.methods).flatMap { [$0.request, $0.response] }
        let dependencies = unique((fieldTypes + methodTypes).compactMap(\.target?.servedName)).filter { $0 != name }
        let enums = parts.flatMap(\.allEnums).map {
            "EnumDescriptor(\"\($0.fullName)\", \($0.values.map(\.name).literal))"
        }
        var arguments = ["\"\(name)\", package: \"\(parts[0].package)\", dependencies: \(dependencies.literal),"]
        arguments += Lines.list("messages: Array([", parts.map(listName), end: "].joined()),")
        arguments += Lines.list("enums: [", enums)
        return .block("FileDescriptor(", arguments, end: "),")
    }

    private static func unique(_ names: [String]) -> [String] {
        var seen: Set<String> = []
        return names.filter { seen.insert($0).inserted }
    }
}
