/// Loads all definitions, finds the types that they name, and checks them.
enum Definitions {
    /// The files that `api.proto` lists, in its order.
    ///
    /// - Parameter text: returns the text of a definition, or nil if it does not exist.
    static func load(_ text: (String) -> String?) throws(GeneratorError) -> [ProtoFile] {
        func parse(_ path: String) throws(GeneratorError) -> ProtoFile {
            guard let text = text(path) else {
                throw GeneratorError("cannot read the definition \(path). Run the generator in the root of a checkout.")
            }
            return try Parser.parse(text, path: path)
        }
        let declared = DeclaredOptions(file: try parse("options.proto"))
        let parsed = try parse("api.proto").imports.map(parse)
        var files: [ProtoFile] = []
        for file in parsed {
            for option in file.usedOptions { try declared.check(option) }
            let visible = parsed.filter { $0.path == file.path || file.imports.contains($0.path) }
            files.append(try resolved(file, among: visible.flatMap(targets)))
        }
        for message in files.flatMap(\.messages) { try check(message) }
        return files
    }

    private static func targets(of file: ProtoFile) -> [TypeName.Target] {
        func target(_ value: Enumeration, in message: Message?) -> TypeName.Target {
            TypeName.Target(
                fullName: value.fullName, swiftName: value.swiftName(in: message), servedName: file.servedName,
                zero: value.values[0].swiftName, fitsTable: true)
        }
        let messages = file.messages.map { message in
            TypeName.Target(
                fullName: message.fullName, swiftName: message.swiftName, servedName: file.servedName, zero: nil,
                fitsTable: message.conformance == .described)
        }
        let nested = file.messages.flatMap { message in message.enums.map { target($0, in: message) } }
        return messages + nested + file.enums.map { target($0, in: nil) }
    }

    private static func resolved(_ file: ProtoFile, among targets: [TypeName.Target]) throws(GeneratorError)
        -> ProtoFile
    {
        func resolve(_ type: inout TypeName, in scope: String, at place: Place) throws(GeneratorError) {
            guard Scalar(rawValue: type.written) == nil else { return }
            let names = ["\(scope).\(type.written)", "\(file.package).\(type.written)", type.written]
            type.target = names.compactMap { name in targets.first { $0.fullName == name } }.first
            guard type.target != nil else {
                throw GeneratorError("\(type.written) is neither a supported type nor declared or imported", at: place)
            }
        }
        var result = file
        for (outer, message) in file.messages.enumerated() {
            for (inner, field) in message.fields.enumerated() {
                try resolve(&result.messages[outer].fields[inner].type, in: message.fullName, at: field.place)
            }
        }
        for (outer, service) in file.services.enumerated() {
            for (inner, method) in service.methods.enumerated() {
                try resolve(&result.services[outer].methods[inner].request, in: file.package, at: method.place)
                try resolve(&result.services[outer].methods[inner].response, in: file.package, at: method.place)
            }
        }
        return result
    }

    private static func check(_ message: Message) throws(GeneratorError) {
        guard Module.all.contains(message.module) else {
            throw GeneratorError("the module must be one of \(Module.all.joined(separator: ", "))", at: message.place)
        }
        var previous = 0
        for field in message.fields {
            // Fields are encoded in this order, and equal values must have equal encodings.
            guard field.number > previous else {
                throw GeneratorError("the number of \(field.name) must be above \(previous)", at: field.place)
            }
            previous = field.number
            guard message.conformance == .described, !field.isHeader else { continue }
            guard field.oneof == nil, field.type.target?.fitsTable != false else {
                throw GeneratorError("a table cannot have \(field.name). Set (code) = UNROLLED.", at: field.place)
            }
        }
    }
}
