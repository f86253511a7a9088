package import CommandCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI

/// The group of `recovery` commands.
package enum RecoveryCommands {
    package static let group = CommandEntry(
        group: "recovery", "end the wait for former holders after a restore, a takeover or a migration",
        [
            CommandEntry(
                "finish", [], "stop waiting: grant locks, partitions and queue items, and hold elections again",
                details: """
                    After a restore, a takeover or --force-new-cluster, clients of the old cluster may work until their TTL ends. The cluster waits for that, and
                    `holdfast check` shows for how long. Use this command only if all those clients are stopped: otherwise two holders may run at the same time.

                    After `holdfast migrate`, the leases that no client has renewed in the new cluster do not expire, because etcd may still renew them. Stop etcd, and
                    then use this command: each of those leases gets its full TTL once more, and then expires.
                    """,
                examples: [.init("recovery finish", "after you have stopped the clients of the old cluster")]
            ) { line throws(UsageError) in
                ChangeCommand("Locks, elections, partitions and items do not wait for former holders") {
                    _ = try await $0.change(.locksFinishRecovery, FinishRecoveryRequest())
                }
            }
        ])

    package static func waitingForEtcd(leases: Int) -> String {
        "\(CountText.text(leases, "lease")) from the migration cannot expire, because etcd may still renew leases. "
            + "Stop etcd, and then run `holdfast recovery finish`."
    }

    /// What commands print while the wait lasts.
    package static func waiting(for milliseconds: UInt64) -> String {
        "locks, elections, partitions and items wait for \(milliseconds.asSeconds), because holders from before the recovery may still work. "
            + "If they are all stopped, run `holdfast recovery finish`."
    }
}
