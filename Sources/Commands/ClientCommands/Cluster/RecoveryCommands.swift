internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// The group of `recovery` commands.
package enum RecoveryCommands {
    static let group = CommandEntry(
        group: "recovery", "end the wait for former holders after a restore or a takeover",
        [
            CommandEntry(
                "finish", [], "stop waiting: grant locks, partitions and queue items, and hold elections again",
                details: """
                    After a restore, a takeover or --force-new-cluster, clients of the old cluster may work until their TTL ends. The cluster waits for that, and
                    `holdfast check` shows for how long. Use this command only if all those clients are stopped: otherwise two holders may run at the same time.
                    """,
                examples: [.init("recovery finish", "after you have stopped the clients of the old cluster")]
            ) { line throws(UsageError) in
                ChangeCommand("Locks, elections, partitions and items do not wait for former holders") {
                    _ = try await $0.change(.locksFinishRecovery, FinishRecoveryRequest())
                }
            }
        ])

    /// What commands print while the wait lasts.
    package static func waiting(for milliseconds: UInt64) -> String {
        "locks, elections, partitions and items wait for \(milliseconds.asSeconds), because holders from before the recovery may still work. "
            + "If they are all stopped, run `holdfast recovery finish`."
    }
}
