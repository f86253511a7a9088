/// Prints the `holdfast.proto` that users compile: Holdfast's own definitions as one file, without options.
///
/// With options it would import other files, and register extensions in each program that is generated from it.
enum PublishedProto {
    static func lines(of parts: [ProtoFile]) -> Lines {
        let beginning = comment(parts[0].comment) + ["syntax = \"proto3\";", "", "package \(parts[0].package);"]
        let declarations = parts.flatMap { part in
            part.services.map(lines) + part.messages.map(lines) + part.enums.map(lines)
        }
        return .paragraphs([beginning] + declarations)
    }

    private static func lines(of service: Service) -> Lines {
        let methods = service.methods.flatMap { method -> Lines in
            let request = (method.streamsRequests ? "stream " : "") + method.request.written
            let response = (method.streamsResponses ? "stream " : "") + method.response.written
            return comment(method.comment) + ["rpc \(method.name)(\(request)) returns (\(response));"]
        }
        return comment(service.comment) + block("service \(service.name)", methods)
    }

    private static func lines(of message: Message) -> Lines {
        let fields = message.properties.flatMap { property -> Lines in
            let members = property.fields.flatMap(lines)
            guard let oneof = property.oneof else { return members }
            return comment(oneof.comment) + block("oneof \(oneof.name)", members)
        }
        let body = Lines.paragraphs(message.enums.map(lines) + [fields])
        return comment(message.comment) + block("message \(message.name)", body)
    }

    private static func lines(of field: Field) -> Lines {
        let label = field.isRepeated ? "repeated " : ""
        return comment(field.comment) + ["\(label)\(field.type.written) \(field.name) = \(field.number);"]
    }

    private static func lines(of value: Enumeration) -> Lines {
        let values = value.values.enumerated().flatMap { comment($1.comment) + ["\($1.name) = \($0);"] }
        return comment(value.comment) + block("enum \(value.name)", values)
    }

    private static func comment(_ lines: [String]) -> Lines { lines.map { "//" + $0 } }

    private static func block(_ start: String, _ body: Lines) -> Lines { .block(start + " {", body, indentation: "  ") }
}
