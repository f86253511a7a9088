/// The options of `options.proto`. A misspelled option is an error, because the printers would ignore it.
struct DeclaredOptions {
    let file: ProtoFile

    func check(_ option: Option) throws(GeneratorError) {
        guard let field = declaration(of: option) else {
            throw GeneratorError("options.proto declares no \(option.name) in \(option.owner)", at: option.place)
        }
        guard field.isRepeated || option.values.count == 1 else {
            throw GeneratorError("\(option.name) takes one value", at: option.place)
        }
        guard let allowed = allowedValues(of: field.type.written) else { return }
        guard option.values.allSatisfy(allowed.contains) else {
            throw GeneratorError("\(option.name) takes \(allowed.joined(separator: ", "))", at: option.place)
        }
    }

    private func declaration(of option: Option) -> Field? {
        var fields = file.declaredOptions[option.owner] ?? []
        var found: Field?
        for part in option.name.split(separator: ".") {
            found = fields.first { $0.name == part }
            fields = file.messages.first { $0.name == found?.type.written }?.fields ?? []
        }
        return found
    }

    /// Nil if any value is allowed.
    private func allowedValues(of type: String) -> [String]? {
        if type == "bool" { return ["true", "false"] }
        return file.allEnums.first { $0.fullName.hasSuffix(".\(type)") }?.values.map(\.name)
    }
}
