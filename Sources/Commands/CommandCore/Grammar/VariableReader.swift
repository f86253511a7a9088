/// Reads the common flags from environment variables: both `HOLDFAST_ENDPOINTS` and `ETCDCTL_ENDPOINTS` set `--endpoints`.
///
/// A flag overrides both variables, and `HOLDFAST_…` overrides etcdctl's.
struct VariableReader {
    let environment: [String: String]
    let dialect: Dialect

    /// The names that etcdctl read for version 2 of the API, or that follow from our flags, with the right ones.
    private static let formerNames = [
        "ETCDCTL_PEERS": "ETCDCTL_ENDPOINTS", "ETCDCTL_CA_FILE": "ETCDCTL_CACERT", "ETCDCTL_CERT_FILE": "ETCDCTL_CERT",
        "ETCDCTL_KEY_FILE": "ETCDCTL_KEY", "ETCDCTL_USERNAME": "ETCDCTL_USER", "ETCDCTL_CERT_KEY": "ETCDCTL_KEY",
    ]

    func add(to line: inout ParsedArguments) throws(UsageError) {
        let given = environment.filter { name, text in
            (name.hasPrefix("HOLDFAST_") || name.hasPrefix("ETCDCTL_")) && !text.isEmpty
        }
        let notations: Set = [ClientOptions.hex.name, ClientOptions.base64.name, ClientOptions.printsHex.name]
        let hasNotation = !notations.isDisjoint(with: line.flags.keys)
        var unset: [String] = []
        for flag in ClientOptions.flags where line.flags[flag.name] == nil {
            // A notation flag on the command line overrides the variables of all notation flags.
            if hasNotation, notations.contains(flag.name) { continue }
            let names = [flag.variable, flag.etcdctlVariable].compactMap(\.self)
            let found = names.compactMap { name in given[name].map { (name: name, text: $0) } }
            guard let first = found.first, let last = found.last else {
                unset += names
                continue
            }
            // A script for etcdctl does not know of the other variable. The values are not printed, because one may be a password.
            guard dialect == .holdfast || first.text == last.text else {
                throw line.problem("\(first.name) and \(last.name) differ: unset one, or use --\(flag.name)")
            }
            line.flags[flag.name] = .init(text: first.text, origin: first.name, isVariable: true)
        }
        if let version = given["ETCDCTL_API"], version != "3" {
            throw line.problem("ETCDCTL_API \(version): only version 3 of the API is supported")
        }
        // Other programs may have variables with these prefixes. One that was meant for a flag must not leave that at its default.
        for name in given.keys.sorted() {
            guard let meant = unset.first(where: { Self.isMistake(name, for: $0) }) else { continue }
            throw line.problem("the variable \(name) is not known: rename it to \(meant), or unset it")
        }
    }

    private static func isMistake(_ name: String, for known: String) -> Bool {
        formerNames[name] == known
            || abs(name.utf8.count - known.utf8.count) <= 1 && name.first == known.first
                && Suggestion.distance(name, known) == 1
    }
}
