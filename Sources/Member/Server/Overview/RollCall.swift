internal import Determinism
internal import HoldfastAPI
internal import Raft

/// A request for an exact overview, in which only reports count that were made after the request began.
///
/// The client repeats the request until the overview is settled. It passes this value back each time, so the member stores nothing.
struct RollCall: Equatable {
    let observer: MemberID
    let began: Instant
    /// The leader's progress when it was first known; 0 until then.
    var requiredIndex: UInt64 = 0

    /// Continues the roll call that is `encoded`. Begins a new one if that is empty, invalid, or of another member.
    init(continuing encoded: [UInt8], at observer: MemberID, now: Instant) {
        let numbers = String(decoding: encoded.prefix(64), as: UTF8.self).split(separator: " ").compactMap {
            UInt64($0)
        }
        self.observer = observer
        guard numbers.count == 3, numbers[0] == observer.rawValue, numbers[1] <= now.nanoseconds else {
            began = now
            return
        }
        (began, requiredIndex) = (Instant(nanoseconds: numbers[1]), numbers[2])
    }

    var encoded: [UInt8] { Array("\(observer.rawValue) \(began.nanoseconds) \(requiredIndex)".utf8) }

    /// Whether the report shows that its sender was running after the roll call began.
    func counts(_ report: MemberReport, arrivedAt: Instant) -> Bool {
        // A member that does not receive the observer's reports sends no echo. That is reported as a separate problem.
        let cannotEcho = report.unheard.contains(observer.rawValue)
        return arrivedAt >= began && (cannotEcho || report.echo >= began.nanoseconds)
    }
}
