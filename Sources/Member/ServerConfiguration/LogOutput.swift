/// Where a member's log goes: an item of `--log-outputs`.
public enum LogOutput: Hashable, Sendable {
    case standardError
    case standardOutput
    case file(String)

    /// systemd puts standard error into its journal.
    static func read(_ list: String) -> [LogOutput] {
        var outputs: [LogOutput] = []
        for item in list.split(separator: ",").map(SettingsText.trimmed) {
            let output: LogOutput =
                switch item {
                case "", "default", "stderr", "/dev/stderr", "systemd/journal": .standardError
                case "stdout", "/dev/stdout": .standardOutput
                default: .file(item.hasPrefix("file://") ? String(item.dropFirst("file://".count)) : item)
                }
            if !outputs.contains(output) { outputs.append(output) }
        }
        return outputs.isEmpty ? [.standardError] : outputs
    }
}
