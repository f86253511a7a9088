internal import LinuxSystem

/// Why a backup cannot be read, or a data directory cannot be made from it: one line for the operator.
package struct SnapshotError: Error, Hashable, CustomStringConvertible {
    package var message: String

    package init(_ message: String) { self.message = message }

    package var description: String { message }

    /// Whether there is a directory at the path. One that cannot be opened is an error, and not a missing one.
    static func hasDirectory(_ path: String) throws(SnapshotError) -> Bool {
        try translating { () throws(SystemError) in try Directory.exists(path) }
    }

    /// Runs `body`, and converts a system error to this type.
    static func translating<Result: ~Copyable>(
        _ body: () throws(SystemError) -> Result
    ) throws(SnapshotError) -> Result {
        do throws(SystemError) {
            return try body()
        } catch {
            throw SnapshotError("\(error)")
        }
    }
}
