/// The `CORRUPT` alarm with which one attempt stops the writes of the source.
///
/// etcd keeps one alarm for each member ID, which may be any number, and rejects writes while any of them is active. Each attempt uses its own
/// number. So an attempt that fails never clears the alarm of a later one, which may be about to open the target.
struct WriteStop: Hashable, Sendable {
    private static let attemptBits: UInt64 = 40
    private static let attemptMask: UInt64 = 1 << attemptBits - 1

    let target: UInt64
    let attempt: UInt64

    /// The high bits of the target's cluster ID, followed by the attempt.
    var alarm: UInt64 { target & ~Self.attemptMask | attempt & Self.attemptMask }

    /// Whether the alarm is that of this attempt or an earlier one, none of which can open the target once this one has given up.
    func mayClear(_ other: UInt64) -> Bool { isOfSameTarget(other) && other <= alarm }

    /// Throws for a real corruption, or a migration to another target.
    func rejectOthers(among alarms: [UInt64]) throws(MigrationError) {
        if let other = alarms.first(where: { !isOfSameTarget($0) }) { throw .otherAlarm(other) }
    }

    private func isOfSameTarget(_ other: UInt64) -> Bool { (other ^ target) >> Self.attemptBits == 0 }
}
