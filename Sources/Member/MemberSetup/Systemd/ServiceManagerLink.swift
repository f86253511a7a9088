internal import LinuxSystem
package import Observability
package import ServerConfiguration

/// Reports to a service manager whether the member serves. This runs on the event loop, so that a loop that hangs is noticed.
package final class ServiceManagerLink {
    private let manager: ServiceManager?
    private let log: Logger
    private var serviceReport = ServiceReport()
    private var notifications = ManagerNotifications()

    package init(_ manager: ServiceManager?, _ log: Logger) { (self.manager, self.log) = (manager, log) }

    /// - Parameter obstacle: what the member waits for; nil if it serves.
    package func report(obstacle: String?) {
        if let state = serviceReport.check(obstacle: obstacle) { notifyManager(state) }
    }

    package func reportAlive() { notifyManager("WATCHDOG=1") }

    package func reportStopping() {
        if let state = serviceReport.stop() { notifyManager(state) }
    }

    private func notifyManager(_ state: String) {
        notifications.add(state)
        sendUnsent()
    }

    /// Also called every second: a manager that was busy or restarting kills a member that does not report again.
    package func sendUnsent() {
        guard let manager else { return }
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
