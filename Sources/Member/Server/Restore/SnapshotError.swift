internal import LinuxSystem

/// Why a backup cannot be read, or a data directory cannot be made from it: one line for the operator.
package struct SnapshotError: Error, Hashable, CustomStringConvertible {
    package var message: String

    package init(_ message: String) { self.message = message }

    package var description: String { message }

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
