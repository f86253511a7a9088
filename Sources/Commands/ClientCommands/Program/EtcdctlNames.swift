extension Dialect {
    /// Expands abbreviated command names, which etcdctl accepts.
    public func completing(_ arguments: [String]) -> [String] {
        self == .etcdctl ? EtcdctlNames.completing(arguments) : arguments
    }
}

/// The commands of etcdctl 3.5, which accepts any unambiguous prefix of a command's name: `etcdctl mem li`.
enum EtcdctlNames {
    private static let commands: [String: [String]] = [
        "alarm": ["disarm", "list"], "auth": ["disable", "enable", "status"], "check": ["datascale", "perf"],
        "compaction": [], "completion": ["bash", "fish", "powershell", "zsh"], "defrag": [], "del": [], "elect": [],
        "endpoint": ["hashkv", "health", "status"], "get": [], "help": [],
        "lease": ["grant", "keep-alive", "list", "revoke", "timetolive"], "lock": [], "make-mirror": [],
        "member": ["add", "list", "promote", "remove", "update"], "move-leader": [], "put": [],
        "role": ["add", "delete", "get", "grant-permission", "list", "revoke-permission"],
        "snapshot": ["restore", "save", "status"], "txn": [],
        "user": ["add", "delete", "get", "grant-role", "list", "passwd", "revoke-role"], "version": [], "watch": [],
    ]

    /// Replaces prefixes by the full command names. Unknown or ambiguous prefixes are unchanged, and the parser reports them.
    static func completing(_ arguments: [String]) -> [String] {
        let (flags, rest) = ClientProgram.splitAtCommand(arguments)
        guard let first = rest.first else { return arguments }
        let command = whole(first, among: Array(commands.keys))
        let (between, words) = ClientProgram.splitAtCommand(Array(rest.dropFirst()))
        guard let second = words.first, let subcommands = commands[command], !subcommands.isEmpty else {
            return flags + [command] + rest.dropFirst()
        }
        return flags + [command] + between + [whole(second, among: subcommands)] + words.dropFirst()
    }

    private static func whole(_ word: String, among names: [String]) -> String {
        let begun = names.filter { $0.hasPrefix(word) }
        return begun.count == 1 && !word.isEmpty ? begun[0] : word
    }
}
