internal import LinuxSystem
internal import Synchronization

/// The clock of sessions: the machine's clock, which continues while the machine is suspended, plus the time that a test has added.
package final class SessionTime: Sendable {
    /// The clock of clients whose configuration is created in this task. A test server has its own clock, which it shares with its clients.
    @TaskLocal package static var current = SessionTime()

    private let added = Atomic<UInt64>(0)
    private let listeners = Mutex<[ObjectIdentifier: @Sendable () -> Void]>([:])

    package init() {}

    var now: UInt64 { Clocks.boottime() + added.load(ordering: .acquiring) }

    /// Advances the clock at once. When this returns, all sessions whose deadline has passed have become invalid.
    package func advance(by duration: Duration) {
        added.wrappingAdd(duration.nanoseconds, ordering: .acquiringAndReleasing)
        for listener in listeners.withLock({ Array($0.values) }) { listener() }
    }

    /// Sets the function that is called when a test advances the clock; nil removes it.
    func report(_ owner: ClientRuntime, _ listener: (@Sendable () -> Void)?) {
        listeners.withLock { $0[ObjectIdentifier(owner)] = listener }
    }
}
