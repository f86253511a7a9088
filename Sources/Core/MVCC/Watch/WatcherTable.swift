internal import Bytes

/// A value for each watcher, found by the place that the hub assigned.
struct WatcherTable<Value: Sendable>: Sendable {
    private struct Slot: Sendable {
        /// The watcher to which the slot belongs, because places are reused.
        var number: UInt64 = 0
        var value: Value?
    }

    private var slots = PagedArray<Slot>()
    private(set) var count = 0

    var isEmpty: Bool { count == 0 }

    /// In ascending order, so that the result does not depend on which places were free.
    var ids: [WatcherID] {
        var found: [WatcherID] = []
        for place in 0..<slots.count where slots[place].value != nil {
            found.append(WatcherID(slots[place].number, at: place))
        }
        return found.sorted()
    }

    /// The value of a watcher. Setting it has no effect if the watcher has none.
    subscript(id: WatcherID) -> Value? {
        @inline(__always) _read {
            if has(id) { yield slots[id.place].value } else { yield nil }
        }
        @inline(__always) _modify {
            if has(id) {
                yield &slots[id.place].value
                if slots[id.place].value == nil {
                    slots[id.place].number = 0
                    count -= 1
                }
            } else {
                var nothing: Value?
                yield &nothing
            }
        }
    }

    mutating func insert(_ value: Value, for id: WatcherID) {
        while slots.count <= id.place { slots.append(Slot()) }
        invariant(slots[id.place].number == 0, "a watcher's place is its own")
        slots[id.place] = Slot(number: id.number, value: value)
        count += 1
    }

    /// Changes the value in place, if there is one. Unlike the subscript it never copies it.
    @inline(__always)
    mutating func update<Result>(_ id: WatcherID, _ change: (inout Value) -> Result?) -> Result? {
        func update(_ slot: inout Slot) -> Result? {
            guard slot.number == id.number, var value = slot.value.take() else { return nil }
            let result = change(&value)
            slot.value = consume value
            return result
        }
        return id.place < slots.count ? update(&slots[id.place]) : nil
    }

    private func has(_ id: WatcherID) -> Bool { id.place < slots.count && slots[id.place].number == id.number }
}
