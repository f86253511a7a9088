/// Splits arguments into flags and values by the rules of Go's flag package, so that command lines for etcd keep their meaning:
/// `--f v`, `--f=v`, `-f v` and `-f=v`. A boolean value needs `=`. Of several values the last one counts.
enum CommandLineFlags {
    enum Outcome: Equatable {
        /// The flags given, each once with its last value, in the order of their first appearance.
        case flags([GivenFlag])
        case usage
        case version
        case rejected(SettingsError)
    }

    static func read(_ arguments: [String]) -> Outcome {
        var given: [GivenFlag] = []
        var positions: [String: Int] = [:]
        var position = 0
        while position < arguments.count {
            let argument = arguments[position]
            position += 1
            guard argument.hasPrefix("-"), argument != "-", argument != "--" else {
                if argument == "--", position == arguments.count { break }
                return .rejected(
                    SettingsError(SettingsText.quoted(argument), "only flags are allowed; see holdfast serve --help"))
            }
            let body = argument.dropFirst(argument.hasPrefix("--") ? 2 : 1)
            let name = String(body.prefix { $0 != "=" })
            var value: String?
            if name.utf8.count < body.utf8.count { value = String(body.dropFirst(name.count + 1)) }
            guard !name.isEmpty, name.first != "-" else {
                return .rejected(
                    SettingsError(SettingsText.quoted(argument), "is not a flag; see holdfast serve --help"))
            }
            if name == "help" || name == "h" { return .usage }
            if name == "version" { return .version }
            if FlagTable.retired.contains(name) {
                let rule = FlagRule(name, .text, meaningless: "etcd ignores it too")
                given.append(GivenFlag(rule: rule, value: value ?? "", subject: "--\(name)"))
                continue
            }
            guard let rule = FlagTable.rule(named: name) else {
                return .rejected(SettingsError(flagSubject(name), unknown(name)))
            }
            if value == nil, rule.shape == .boolean { value = "true" }
            if value == nil, position < arguments.count {
                value = arguments[position]
                position += 1
            }
            guard let value else {
                return .rejected(SettingsError("--\(name)", "requires \(rule.shapeText)"))
            }
            var flag = GivenFlag(rule: rule, value: value, subject: "--\(name)", isArgument: true)
            if let earlier = positions[name] {
                // As with `age -r`. A key that is dropped would be missed only at a restore.
                if name == SupportedFlag.backupRecipient.rawValue { flag.value = "\(given[earlier].value),\(value)" }
                given[earlier] = flag
            } else {
                positions[name] = given.count
                given.append(flag)
            }
        }
        return .flags(given)
    }

    /// The error for a name that is not in the table.
    private static func unknown(_ name: String) -> String {
        let near = FlagTable.namesNear(name).map { "--\($0)" }
        guard !near.isEmpty else { return "is not known; see holdfast serve --help" }
        return "is not known; did you mean \(near.joined(separator: " or "))?"
    }

    private static func flagSubject(_ name: String) -> String {
        let isPlain = name.utf8.count <= 64 && name.utf8.allSatisfy { (0x21...0x7E).contains($0) }
        return isPlain ? "--\(name)" : SettingsText.quoted("--\(name)")
    }
}
