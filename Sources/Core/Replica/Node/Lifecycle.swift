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
    /// The peers that have recorded another disk for this member or its removal, and have sent no message since.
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

    /// A peer rejects this member. Returns for how many ticks peers have done so without sending a message.
    mutating func rejectedInSilence(at tick: UInt64) -> UInt64 {
        let since = rejectedSince ?? tick
        rejectedSince = since
        return tick - since
    }

    /// No member sends anything to a copy, so this process is the member.
    mutating func receivedMessage(from peer: MemberID) {
        rejectedSince = nil
        if !strangers.isEmpty { strangers.removeAll { $0 == peer } }
    }

    /// Returns all peers that do so.
    mutating func rejectedAsStranger(by peer: MemberID) -> [MemberID] {
        if !strangers.contains(peer) { strangers.append(peer) }
        return strangers
    }

    mutating func stepDown(until tick: UInt64) { stepsDownUntil = tick }

    func isSteppingDown(at tick: UInt64) -> Bool { tick < stepsDownUntil }
}
