internal import Bytes
internal import Determinism
internal import Raft

/// Messages that must wait until the state that they depend on is durable. Persists complete in the order in which they were requested.
struct PersistGate: Sendable {
    private struct Outstanding: Sendable {
        var id: PersistID
        var requested: Instant
        var envelopes: [Envelope]
    }

    private var outstanding: [Outstanding] = []

    /// When the oldest outstanding persist was requested.
    var oldestRequested: Instant? { outstanding.first?.requested }

    mutating func requested(_ id: PersistID, at now: Instant) {
        invariant(
            outstanding.last.map { $0.id < id } ?? true, "persists reach the disk in the order of the core's requests")
        outstanding.append(Outstanding(id: id, requested: now, envelopes: []))
    }

    /// Holds the messages until all persists requested so far are complete.
    /// Returns false if none is outstanding and the messages can be sent at once.
    mutating func hold(_ envelopes: [Envelope]) -> Bool {
        guard !outstanding.isEmpty else { return false }
        outstanding[outstanding.count - 1].envelopes += envelopes
        return true
    }

    /// Returns the messages that can be sent now that `id` is durable.
    mutating func persisted(_ id: PersistID) -> [Envelope] {
        var released: [Envelope] = []
        var passed = 0
        while passed < outstanding.count, outstanding[passed].id <= id {
            released += outstanding[passed].envelopes
            passed += 1
        }
        invariant(passed == 1, "persists complete one by one, in the order of their requests")
        outstanding.removeFirst(passed)
        return released
    }
}
