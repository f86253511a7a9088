/// Parses the part of proto3 that the API uses, and rejects the rest.
struct Parser {
    private var tokens: Tokens
    private var file: ProtoFile

    static func parse(_ text: String, path: String) throws(GeneratorError) -> ProtoFile {
        var parser = Parser(tokens: try Tokens(text, path: path), file: ProtoFile(path: path))
        try parser.beginning()
        while !parser.tokens.isAtEnd { try parser.declaration() }
        return parser.file
    }

    private mutating func beginning() throws(GeneratorError) {
        file.comment = tokens.comment
        try tokens.expect("syntax", "=", "\"proto3\"", ";")
        if tokens.skip("package") {
            file.package = try tokens.name()
            try tokens.expect(";")
        }
        while tokens.skip("import") {
            _ = tokens.skip("public")
            file.imports.append(try tokens.value())
            try tokens.expect(";")
        }
        file.options = try optionStatements(of: "FileOptions")
    }

    private mutating func declaration() throws(GeneratorError) {
        let comment = tokens.comment
        if tokens.skip("service") {
            file.services.append(try service(comment))
        } else if tokens.skip("message") {
            file.messages.append(try message(comment))
        } else if tokens.skip("enum") {
            file.enums.append(try enumeration(comment, in: file.package))
        } else if tokens.skip("extend") {
            let owner = String(try tokens.name().trimmingPrefix("google.protobuf."))
            try tokens.expect("{")
            file.declaredOptions[owner] = try fields(in: nil)
        } else {
            throw tokens.unexpected(instead: "service, message or enum")
        }
    }

    // MARK: Services

    private mutating func service(_ comment: [String]) throws(GeneratorError) -> Service {
        var service = Service(name: try tokens.name(), comment: comment)
        try tokens.expect("{")
        while !tokens.skip("}") { service.methods.append(try method()) }
        return service
    }

    private mutating func method() throws(GeneratorError) -> Method {
        let comment = tokens.comment
        let place = tokens.place
        try tokens.expect("rpc")
        let name = try tokens.name()
        try tokens.expect("(")
        let streamsRequests = tokens.skip("stream")
        let request = TypeName(written: try tokens.name())
        try tokens.expect(")", "returns", "(")
        let streamsResponses = tokens.skip("stream")
        let response = TypeName(written: try tokens.name())
        try tokens.expect(")", "{")
        let options = try optionStatements(of: "MethodOptions")
        try tokens.expect("}")
        return Method(
            name: name, comment: comment, place: place, request: request, response: response,
            streamsRequests: streamsRequests, streamsResponses: streamsResponses, options: options)
    }

    // MARK: Messages and enums

    private mutating func message(_ comment: [String]) throws(GeneratorError) -> Message {
        let place = tokens.place
        var message = Message(
            name: try tokens.name(), package: file.package, comment: comment, place: place, fileOptions: file.options)
        try tokens.expect("{")
        message.options = try optionStatements(of: "MessageOptions")
        while !tokens.skip("}") {
            let comment = tokens.comment
            if tokens.skip("enum") {
                message.enums.append(try enumeration(comment, in: message.fullName))
            } else if tokens.skip("oneof") {
                let name = try tokens.name()
                try tokens.expect("{")
                let oneof = Oneof(name: name, comment: comment, options: try optionStatements(of: "OneofOptions"))
                message.fields += try fields(in: oneof)
            } else {
                message.fields.append(try field(in: nil))
            }
        }
        return message
    }

    /// The fields up to the end of their block.
    private mutating func fields(in oneof: Oneof?) throws(GeneratorError) -> [Field] {
        var fields: [Field] = []
        while !tokens.skip("}") { fields.append(try field(in: oneof)) }
        return fields
    }

    private mutating func field(in oneof: Oneof?) throws(GeneratorError) -> Field {
        let comment = tokens.comment
        let place = tokens.place
        let isRepeated = oneof == nil && tokens.skip("repeated")
        let type = TypeName(written: try tokens.name())
        let name = try tokens.name()
        try tokens.expect("=")
        let number = try tokens.number()
        let options = try optionAndEnd(of: "FieldOptions")
        return Field(
            name: name, number: number, comment: comment, place: place, type: type, isRepeated: isRepeated,
            oneof: oneof, options: options)
    }

    private mutating func enumeration(_ comment: [String], in scope: String) throws(GeneratorError) -> Enumeration {
        let name = try tokens.name()
        try tokens.expect("{")
        let options = try optionStatements(of: "EnumOptions")
        var values: [Enumeration.Value] = []
        repeat {
            let comment = tokens.comment
            let name = try tokens.name()
            // Descriptors and `definedNumbers` rely on numbers without gaps.
            try tokens.expect("=", "\(values.count)")
            values.append(.init(name: name, comment: comment, options: try optionAndEnd(of: "EnumValueOptions")))
        } while !tokens.skip("}")
        return Enumeration(name: name, fullName: "\(scope).\(name)", comment: comment, options: options, values: values)
    }

    // MARK: Options

    /// The statements with which a file or a block begins.
    private mutating func optionStatements(of owner: String) throws(GeneratorError) -> Options {
        var options = Options()
        while true {
            let comment = tokens.comment
            guard tokens.skip("option") else { return options }
            try option(of: owner, comment, into: &options)
            try tokens.expect(";")
        }
    }

    /// The end of a field or of an enum's value, which may have an option in brackets.
    private mutating func optionAndEnd(of owner: String) throws(GeneratorError) -> Options {
        var options = Options()
        if tokens.skip("[") {
            try option(of: owner, [], into: &options)
            try tokens.expect("]")
        }
        try tokens.expect(";")
        return options
    }

    private mutating func option(of owner: String, _ comment: [String], into options: inout Options)
        throws(GeneratorError)
    {
        func add(_ name: String) throws(GeneratorError) {
            let place = tokens.place
            guard options.list(name) == nil else { throw GeneratorError("\(name) is given twice", at: place) }
            let option = Option(owner: owner, name: name, values: try values(), comment: comment, place: place)
            options.all.append(option)
            file.usedOptions.append(option)
        }
        try tokens.expect("(")
        let name = try tokens.name()
        try tokens.expect(")", "=")
        guard tokens.skip("{") else { return try add(name) }
        while !tokens.skip("}") {
            let entry = try tokens.name()
            try tokens.expect(":")
            try add("\(name).\(entry)")
            _ = tokens.skip(",")
        }
    }

    /// One value, or a list in brackets.
    private mutating func values() throws(GeneratorError) -> [String] {
        guard tokens.skip("[") else { return [try tokens.value()] }
        var values: [String] = []
        while !tokens.skip("]") {
            if !values.isEmpty { try tokens.expect(",") }
            values.append(try tokens.value())
        }
        return values
    }
}
