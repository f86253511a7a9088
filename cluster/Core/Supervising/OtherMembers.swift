internal import EtcdAPI
internal import LinuxSystem

/// Watches the members that were added by hand. The supervisor shows them, but does not run them.
final class OtherMembers {
    private var watched: [(member: Member, watcher: MemberWatcher?)] = []
    /// Watchers that were stopped, but whose threads may still wait for a response.
    private var retired: [MemberWatcher] = []

    func update(_ members: [Member], _ credentials: Credentials?) {
        guard members != watched.map(\.member) else { return }
        join()
        stop()
        watched = members.map { member in
            (member, member.clientAddress.flatMap { try? MemberWatcher(member.shownName, at: $0, credentials) })
        }
    }

    /// The row of each member, and its report if it is up.
    func look() -> [(row: MemberRow, report: MemberReport?)] {
        watched.map { member, watcher in
            let report = watcher?.report
            let row = MemberRow(member, report: report)
            return (row, row.condition == .up ? report : nil)
        }
    }

    func stop() {
        retired += watched.compactMap(\.watcher)
        watched = []
        for watcher in retired { watcher.stop() }
    }

    /// Waits for the threads that were stopped.
    func join() {
        for watcher in retired { watcher.join() }
        retired = []
    }
}
