internal import ServerConfiguration

/// The arguments of a command for one file: the file, and flags as `--name value`, `--name=value` or `--name`.
struct GivenArguments {
    private var flags: [String: String] = [:]
    private var files: [String] = []

    /// - Parameters:
    ///   - valued: flags that need a value.
    ///   - bare: flags without a value.
    ///   - short: one-letter names of flags with a value.
    init(
        _ arguments: [String], valued: [String], bare: [String] = [], short: [String: String] = [:]
    ) throws(SnapshotError) {
        var rest = arguments[...]
        while let argument = rest.popFirst() {
            guard argument.hasPrefix("-"), argument != "-" else {
                files.append(argument)
                continue
            }
            let parts = argument.drop { $0 == "-" }.split(
                separator: "=", maxSplits: 1, omittingEmptySubsequences: false)
            let spelled = parts.first.map(String.init) ?? ""
            let name = argument.hasPrefix("--") ? spelled : short[spelled] ?? spelled
            guard flags[name] == nil else {
                throw SnapshotCommand.usage("\(SettingsText.plain("--" + name)) is given twice")
            }
            if bare.contains(name) {
                flags[name] = parts.count == 2 ? String(parts[1]) : "true"
            } else if valued.contains(name) {
                guard let value = parts.count == 2 ? String(parts[1]) : rest.popFirst() else {
                    throw SnapshotCommand.usage("--\(name) requires a value")
                }
                flags[name] = value
            } else {
                throw SnapshotCommand.usage("\(SettingsText.plain(argument)) is not a flag of this command")
            }
        }
    }

    subscript(name: String) -> String? { flags[name] }

    /// Whether a flag without a value is given, and not as `--name=false`.
    func isSet(_ name: String) throws(SnapshotError) -> Bool {
        try BackupSource.readBool(flags[name], of: name) ?? false
    }

    /// The only argument that is not a flag.
    func file() throws(SnapshotError) -> String {
        guard files.count == 1, let file = files.first, !file.isEmpty, !file.utf8.contains(0) else {
            throw SnapshotCommand.usage("requires one file, not \(files.count)")
        }
        return file
    }

    /// A time such as `30s` or `1m30s`, or a number of seconds. Parts of a second are rounded up.
    func seconds(_ name: String) throws(SnapshotError) -> Int? {
        guard let text = flags[name] else { return nil }
        let nanoseconds = SettingsText.readDuration(Int(text) == nil ? text : "\(text)s")
        guard let nanoseconds, (1_000_000_000...86_400_000_000_000).contains(nanoseconds) else {
            throw SnapshotCommand.usage("--\(name) must be a time from 1s to 24h, or a number of seconds")
        }
        return Int((nanoseconds + 999_999_999) / 1_000_000_000)
    }

    func number(_ name: String, in range: ClosedRange<Int>) throws(SnapshotError) -> Int? {
        guard let text = flags[name] else { return nil }
        guard let number = Int(text), range.contains(number) else {
            throw SnapshotCommand.usage("--\(name) must be a number from \(range.lowerBound) to \(range.upperBound)")
        }
        return number
    }
}
