/// A command line split into its parts. The commands interpret these.
struct ParsedArguments: Sendable {
    /// The value of a flag as text, and its origin: the flag itself or an environment variable.
    struct Given: Sendable {
        var text: String
        var origin: String
        var isVariable = false
    }

    /// The command, such as `lease grant`.
    var command: String
    /// The positional arguments, in order. Their number has been checked against the command table.
    var words: [String] = []
    var flags: [String: Given] = [:]
    /// The program after `--`, with its arguments.
    var child: [String] = []
    var options = ClientOptions()
    /// Warnings about conflicting or unknown settings.
    var notes: [String] = []

    /// The value of a flag; nil if it is not given.
    func value<Value>(of flag: Flag<Value>) throws(UsageError) -> Value? {
        guard let given = flags[flag.name] else { return nil }
        guard let value = flag.kind.read(given.text) else {
            throw problem("\(given.origin) \(UsageError.quoted(given.text)): use \(flag.kind.allowed)")
        }
        return value
    }

    func has(_ flag: Flag<Bool>) throws(UsageError) -> Bool { try value(of: flag) ?? false }

    func word(_ position: Int) -> String? { position < words.count ? words[position] : nil }

    /// An argument as bytes: its UTF-8 text, or decoded according to `--hex` or `--base64`.
    func bytes(_ position: Int) throws(UsageError) -> [UInt8] {
        let text = word(position) ?? ""
        guard let bytes = options.notation.read(text) else {
            throw problem("\(UsageError.quoted(text)) is not valid \(options.notation.rawValue)")
        }
        return bytes
    }

    /// All settings with their origins, for troubleshooting. Users and passwords are hidden.
    var settings: [String] {
        flags.sorted { $0.key < $1.key }.map { name, given in
            let isSecret = [ClientOptions.user.name, ClientOptions.password.name].contains(name)
            return "\(given.origin)=\(isSecret ? "…" : given.text)"
        }
    }

    func problem(_ text: String) -> UsageError { UsageError(command, text) }

    /// Throws if more than one of these flags is given.
    func reject(_ flags: [any FlagDescription]) throws(UsageError) {
        let given = flags.filter { self.flags[$0.name] != nil }.map { "--\($0.name)" }
        guard given.count > 1 else { return }
        throw problem("\(given.joined(separator: " and ")) cannot be used together")
    }
}
