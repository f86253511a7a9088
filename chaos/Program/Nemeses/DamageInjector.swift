internal import LinuxSystem
internal import ChaosCore

/// Damages the data of members and waits for their reactions.
protocol DamageInjector: AnyObject {
    /// The current damage, for the progress output.
    var text: String { get }
    /// Whether a member's reaction is pending.
    var isWatching: Bool { get }
    /// Whether ending the run now would leave something untested, and the run may continue past `end`.
    func isOwing(after end: UInt64) -> Bool
    /// - Parameter end: the planned end of the fault phase on the monotonic clock; 0 starts nothing further.
    func tick(end: UInt64) throws(SystemError)
    var records: [FaultRecord] { get }
    var damages: [DamageRecord] { get }
}

extension DamageDriver: DamageInjector {}
