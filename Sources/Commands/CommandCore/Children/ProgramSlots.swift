internal import Bytes
internal import LinuxSystem
internal import Synchronization

/// Counts the running programs against the limit on open files. Each needs one, for the socket of its guard.
package final class ProgramSlots: Sendable {
    /// For connections, and for the programs that are being started: one on each thread.
    private let reserve = 48 + 4 * ThisProcess.processorCount
    private let running = Mutex(0)

    package init() {}

    private func descriptors(for programs: Int) -> UInt64 { UInt64(reserve + programs) }

    /// Raises the limit only as far as necessary, because the programs inherit it.
    package func take() throws -> Bool {
        try running.withLock { running in
            let needed = descriptors(for: running + 1)
            guard try ThisProcess.raiseDescriptorLimit(to: needed) >= needed else { return false }
            running += 1
            return true
        }
    }

    package func release() {
        running.withLock { running in
            invariant(running > 0, "only a slot that was taken is released")
            running -= 1
        }
    }

    package func shortage(partitions: Int) -> CommandError {
        CommandError(
            "the limit on open files is too low for the programs of this member's partitions. "
                + "All \(partitions) need `ulimit -n \(descriptors(for: partitions))`: raise it, or start more members."
        )
    }
}
