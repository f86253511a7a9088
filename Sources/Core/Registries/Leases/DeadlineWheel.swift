/// Leases by the time at which they must be checked, in time slots.
///
/// Each lease is in one slot: that of its deadline when it was added. A renewal does not move it.
/// When the slot is reached, a lease with a later deadline moves to the slot of that deadline.
/// So a renewal costs nothing here, and a lease moves at most once per TTL.
struct DeadlineWheel: Sendable {
    /// The length of a slot in cluster time, in nanoseconds. This is how late a lease can be found: about 67 ms.
    static let slotNanoseconds: UInt64 = 1 << 26

    private var slots: [UInt64: [LeaseGrant]] = [:]
    /// The first slot that has not passed.
    private var next: UInt64 = 0
    private(set) var count = 0

    mutating func add(_ grant: LeaseGrant, at deadline: UInt64) {
        let slot = deadline / Self.slotNanoseconds
        // A member without a leader can estimate a later cluster time than the next leader does. Slots that had already passed then come up again.
        next = min(next, slot)
        slots[slot, default: []].append(grant)
        count += 1
    }

    /// Removes and returns grants whose slot has passed by `time`, in the order of slots, at most `countMax` of them.
    mutating func take(passedBy time: UInt64, atMost countMax: Int) -> [LeaseGrant] {
        let end = time / Self.slotNanoseconds
        guard next < end else { return [] }
        var taken: [LeaseGrant] = []
        while taken.count < countMax, let slot = firstSlot(before: end), let grants = slots.removeValue(forKey: slot) {
            let left = countMax - taken.count
            taken += grants.prefix(left)
            count -= min(left, grants.count)
            next = slot
            if grants.count > left {
                slots[slot] = Array(grants.dropFirst(left))
                return taken
            }
        }
        if taken.count < countMax { next = end }
        return taken
    }

    /// The first slot that contains grants and has passed. Steps through the slots only if that is less work than a search.
    private func firstSlot(before end: UInt64) -> UInt64? {
        guard !slots.isEmpty, next < end else { return nil }
        guard end - next <= UInt64(slots.count) else {
            return slots.keys.min().flatMap { $0 < end ? $0 : nil }
        }
        for slot in next..<end where slots[slot] != nil { return slot }
        return nil
    }
}
