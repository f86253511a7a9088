/// Decides which generated file has which declarations.
enum Outputs {
    /// The folder of a module that has only generated files.
    static let folder = "Generated"

    /// The text of each generated file, by its path below the folder of the API layer.
    static func texts(for files: [ProtoFile]) throws(GeneratorError) -> [String: String] {
        var texts: [String: String] = [:]
        func add(_ lines: Lines, from source: String, to module: String, named name: String) throws(GeneratorError) {
            let path = "\(module)/\(folder)/\(name).proto.swift"
            guard texts[path] == nil else { throw GeneratorError("two definitions have the name \(name).proto") }
            let notice = [
                "// swift-format-ignore-file",
                "// Generated from Definitions/\(source). Change that file, and run `swift run APIGenerator`.",
            ]
            texts[path] = Lines.paragraphs([notice, lines]).text
        }
        for file in files {
            for module in Module.all {
                let lines = try lines(of: file, in: module)
                if !lines.isEmpty { try add(lines, from: file.path, to: module, named: file.baseName) }
            }
        }
        let lists = [["public import EtcdAPI"], RowPrinter.list(of: files), SchemaPrinter.lines(ofAll: files)]
        try add(.paragraphs(lists), from: "api.proto", to: Module.holdfast, named: "api")

        let own = files.filter { $0.package == Message.ownPackage }
        if let name = own.first?.servedName {
            let notice = "// Generated from Sources/API/Definitions/holdfast in Holdfast's repository. Do not edit."
            texts["\(Module.holdfast)/Protos/\(name)"] =
                Lines.paragraphs([[notice], PublishedProto.lines(of: own)]).text
        }
        return texts
    }

    /// What one module gets of a definition.
    private static func lines(of file: ProtoFile, in module: String) throws(GeneratorError) -> Lines {
        let messages = file.messages.filter { $0.module == module && $0.code != .byHand }
        let enums = file.module == module ? file.enums : []
        // Rows are made once, so they are not worth the time that the optimised module takes to compile them.
        let moduleOfRows = file.module == Module.core ? Module.etcd : file.module
        let services = moduleOfRows == module ? file.services : []

        var parts = messages.map(TypePrinter.lines) + enums.map { TypePrinter.lines(of: $0, in: nil) }
        for service in services { parts.append(try RowPrinter.lines(of: service, in: file)) }

        // The compiler warns about a public import that no public declaration needs.
        var imports: Lines = []
        if module == Module.holdfast {
            imports.append(parts.isEmpty ? "internal import EtcdAPI" : "public import EtcdAPI")
            parts.append(SchemaPrinter.lines(of: file))
        }
        let namesProtobuf = !enums.isEmpty || messages.contains { $0.conformance == .plain || !$0.enums.isEmpty }
        imports.append(namesProtobuf ? "public import Protobuf" : "internal import Protobuf")
        return parts.isEmpty ? [] : .paragraphs([imports] + parts)
    }
}
