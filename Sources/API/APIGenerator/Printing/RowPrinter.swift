/// Prints the rows of the table of methods.
enum RowPrinter {
    static func lines(of service: Service, in file: ProtoFile) throws(GeneratorError) -> Lines {
        var rows: Lines = []
        for method in service.methods { rows += try row(of: method, in: service, of: file) }
        return ["/// \(file.package).\(service.name)."] + .block("extension AnyMethod {", rows)
    }

    /// The list of all rows.
    static func list(of files: [ProtoFile]) -> Lines {
        let names = files.flatMap(\.services).flatMap { service in service.methods.map { $0.swiftName(in: service) } }
        let comment =
            "/// Every method of the API. A member serves them all, and refers to each by its index in this list."
        return .block("extension AnyMethod {", [comment] + .list("public static let all: [AnyMethod] = [", names))
    }

    private static func row(of method: Method, in service: Service, of file: ProtoFile) throws(GeneratorError) -> Lines
    {
        let path = "/\(file.package).\(service.name)/\(method.name)"
        let types = "\(method.request.swiftName), \(method.response.swiftName)"
        let page = try column("page", of: method)[0]
        let access = try column("access", of: method)[0]
        let effect = try column("effect", of: method)[0]
        let comment = method.comment + (method.options.all.first?.comment ?? [])
        return .documentation(comment) + [
            "public static let \(method.swiftName(in: service)) = Method<\(types)>(",
            "    \"\(path)\", \(try shape(of: method)), json: \(try json(of: method)), page: \(page),",
            "    access: \(access), effect: \(effect), needs: \(try needs(of: method)))",
        ]
    }

    /// The values of a column, as members in Swift.
    private static func column(_ name: String, of method: Method) throws(GeneratorError) -> [String] {
        guard let values = method.options.list("row.\(name)") else {
            throw GeneratorError("the row of \(method.name) lacks \(name)", at: method.place)
        }
        return values.map { "." + SwiftNames.value($0) }
    }

    private static func shape(of method: Method) throws(GeneratorError) -> String {
        let waits = method.options["row.waits"] == "true"
        switch (method.streamsRequests, method.streamsResponses, waits) {
        case (false, false, false): return ".unary"
        case (false, false, true): return ".waiting"
        case (false, true, false): return ".serverStreaming"
        case (true, true, false): return ".bidirectional"
        case (true, false, _):
            throw GeneratorError("a stream of requests needs a stream of responses", at: method.place)
        case (_, true, true): throw GeneratorError("waits is only for a unary method", at: method.place)
        }
    }

    private static func json(of method: Method) throws(GeneratorError) -> String {
        let kind = try column("json", of: method)[0]
        let paths = method.options.list("row.paths") ?? []
        guard paths.isEmpty == (kind != ".etcd") else {
            throw GeneratorError("json: ETCD needs paths, and no other value has them", at: method.place)
        }
        return paths.isEmpty ? kind : "\(kind)(\(paths.literal))"
    }

    private static func needs(of method: Method) throws(GeneratorError) -> String {
        let needs = "[\(try column("needs", of: method).joined(separator: ", "))]"
        guard method.options.list("row.except") != nil else { return needs }
        return "MemberRequirements(\(needs)).subtracting([\(try column("except", of: method).joined(separator: ", "))])"
    }
}
