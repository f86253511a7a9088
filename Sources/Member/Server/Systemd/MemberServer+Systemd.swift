internal import Coordination
internal import LinuxSystem
internal import Observability
internal import Raft
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import Services

/// Reports to the log and to a service manager whether the member serves. This runs on the event loop, so that a loop that hangs is noticed.
extension MemberServer {
    func beginReporting() {
        if let watchdog = settings.serviceManager?.watchdogMicroseconds {
            loop.scheduleRepeating(every: .microseconds(watchdog / 2)) { [unowned self] in notifyManager("WATCHDOG=1") }
        }
        report()
    }

    private func report() {
        let obstacle = obstacle
        if let state = serviceReport.check(obstacle: obstacle) { notifyManager(state) }
        guard !isLeaving else { return }
        guard obstacle != nil else { return logServing() }
        loop.schedule(after: .milliseconds(ServiceReport.checkMilliseconds)) { [unowned self] in report() }
    }

    /// In etcd's words, because programs that start a member wait for these lines.
    private func logServing() {
        hasServed = true
        log.info(
            "published local member to cluster through raft",
            ["id": .identifier(id.rawValue), "cluster": .identifier(clusterID)])
        log.info("enabled capabilities for version", ["cluster_version": .text(EtcdCompatibility.clusterVersion)])
        log.info("ready to serve client requests")
    }

    func reportStopping() {
        if let state = serviceReport.stop() { notifyManager(state) }
    }

    private func notifyManager(_ state: String) {
        notifications.add(state)
        sendNotifications()
    }

    /// Also called every second: a manager that was busy or restarting kills a member that does not report again.
    @_optimize(none)
    func sendNotifications() {
        guard let manager = settings.serviceManager else { return }
        while let state = notifications.unsent.first {
            do throws(SystemError) {
                try manager.socket.send(state)
            } catch {
                if !notifications.isFailing {
                    log.warn("cannot report the state to the service manager; retrying", ["error": .text("\(error)")])
                }
                notifications.isFailing = true
                return
            }
            notifications.unsent.removeFirst()
            notifications.isFailing = false
        }
    }

    /// Why this member does not serve yet; nil if it does. As in etcd, it serves once the cluster has recorded its present incarnation.
    @_optimize(none)
    private var obstacle: String? {
        guard let node = host.node else {
            if waitsForSpace { return "waiting for free disk space" }
            return search == nil ? "reading the log" : "requesting this member's ID from the other members"
        }
        if node.state.members[id.rawValue] == node.attributes { return nil }
        if !node.isAdmitted { return "waiting for the other members of the cluster to start" }
        return node.raft.facts.leader == nil
            ? "waiting for a leader: a majority of the members must run" : "registering with the leader"
    }
}

/// Messages that the service manager has not accepted yet.
struct ManagerNotifications {
    /// At most one of each kind: `STATUS`, `READY`, `WATCHDOG` and `STOPPING`.
    var unsent: [String] = []
    /// The last attempt failed, and the log has the error.
    var isFailing = false

    /// Replaces an older message of the same kind.
    mutating func add(_ state: String) {
        let kind = state.prefix { $0 != "=" }
        unsent.removeAll { $0.hasPrefix(kind) }
        unsent.append(state)
    }
}
