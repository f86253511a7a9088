internal import LocalCluster

extension ArraySlice<String> {
    /// Removes `--flag VALUE` or `--flag=VALUE` from the front; nil if no argument is left.
    mutating func popFlag(of known: [String]) throws(CommandError) -> (flag: String, value: String)? {
        guard let argument = popFirst() else { return nil }
        let parts = argument.split(separator: "=", maxSplits: 1, omittingEmptySubsequences: false).map(String.init)
        guard known.contains(parts[0]) else { throw .usage("unknown flag or argument \(argument); see chaos help") }
        guard let value = parts.count == 2 ? parts[1] : popFirst(), !value.isEmpty else {
            throw .usage("\(parts[0]) requires a value")
        }
        return (parts[0], value)
    }
}
