internal import Raft

internal import Bytes

/// Whether a member runs, and the timers that make it stop or keep it from leading.
///
///     serving ──► leaving ──► closing ──► closed          any of them ──► failed
struct Lifecycle: Sendable {
    /// Whether the member is running, and how far it has shut down.
    enum Mode: Sendable {
        case serving
        /// Leadership is being transferred, and no more requests are accepted.
        case leaving
        /// The log is being closed. Outstanding disk operations are completed, and no new work starts.
        case closing
        case closed
        /// A failure was reported. All further input is ignored.
        case failed
    }

    private(set) var mode = Mode.serving
    /// The tick at which the member learned that it was removed.
    private var removedSince: UInt64?
    /// The tick at which a peer first rejected this member, if no message has arrived since.
    private var rejectedSince: UInt64?
    /// The peers that have rejected this member as removed or as having another disk, and have sent no message since.
    private var strangers: [MemberID] = []
    /// The tick until which the member must not lead.
    private var stepsDownUntil: UInt64 = 0

    mutating func leave() {
        invariant(mode == .serving || mode == .leaving, "only a running member hands over")
        mode = .leaving
    }

    mutating func beginClosing() { mode = .closing }

    mutating func finishClosing() {
        invariant(mode != .serving, "the log closes only on request")
        mode = .closed
    }

    mutating func fail() { mode = .failed }

    /// Starts leaving, because the member was removed. Returns false if that was known.
    mutating func beRemoved(at tick: UInt64) -> Bool {
        guard removedSince == nil else { return false }
        removedSince = tick
        mode = .leaving
        return true
    }

    func isRemoved(forAtLeast ticks: UInt64, at tick: UInt64) -> Bool {
        removedSince.map { tick - $0 >= ticks } ?? false
    }

    /// Records a peer's rejection of this member. Returns for how many ticks there have been rejections and no
    /// messages.
    mutating func rejectedInSilence(at tick: UInt64) -> UInt64 {
        let since = rejectedSince ?? tick
        rejectedSince = since
        return tick - since
    }

    /// Clears the rejections. Peers send nothing to a process that runs on a copied directory, so this process is the
    /// real member.
    mutating func receivedMessage(from peer: MemberID) {
        rejectedSince = nil
        if !strangers.isEmpty { strangers.removeAll { $0 == peer } }
    }

    /// Records that a peer rejected this member as removed or as having another disk. Returns all peers that have done
    /// so.
    mutating func rejectedAsStranger(by peer: MemberID) -> [MemberID] {
        if !strangers.contains(peer) { strangers.append(peer) }
        return strangers
    }

    mutating func stepDown(until tick: UInt64) { stepsDownUntil = tick }

    func isSteppingDown(at tick: UInt64) -> Bool { tick < stepsDownUntil }
}
