/// A priority queue of elements and their due times. Elements with equal times keep their order of insertion.
///
/// A binary heap: insertion and removal take O(log n), access to the first element O(1). The type is generic, so hot code should use it through a
/// concrete type that its own module defines.
public struct EventQueue<Element> {
    @usableFromInline
    struct Slot {
        @usableFromInline var due: Instant
        @usableFromInline var sequence: UInt64
        @usableFromInline var element: Element

        @inlinable
        init(due: Instant, sequence: UInt64, element: Element) {
            self.due = due
            self.sequence = sequence
            self.element = element
        }

        @inlinable
        func precedes(_ other: Slot) -> Bool {
            due == other.due ? sequence < other.sequence : due < other.due
        }
    }

    @usableFromInline var heap: [Slot] = []
    @usableFromInline var sequence: UInt64 = 0

    @inlinable
    public init() {}

    @inlinable public var count: Int { heap.count }
    @inlinable public var isEmpty: Bool { heap.isEmpty }

    /// The element that `popFirst` returns next, whether or not it is due.
    @inlinable public var first: (due: Instant, element: Element)? { heap.first.map { ($0.due, $0.element) } }

    @inlinable
    public mutating func insert(_ element: Element, due: Instant) {
        heap.append(Slot(due: due, sequence: sequence, element: element))
        sequence += 1
        siftUp(heap.count - 1)
    }

    /// Removes and returns the first element if it is due at or before `now`.
    @inlinable
    public mutating func popFirst(dueBy now: Instant) -> (due: Instant, element: Element)? {
        guard let first = heap.first, first.due <= now else { return nil }
        let last = heap.removeLast()
        if !heap.isEmpty {
            heap[0] = last
            siftDown(0)
        }
        return (first.due, first.element)
    }

    /// Removes all elements that match the predicate, in O(n). The order of the others stays the same.
    @inlinable
    public mutating func removeAll(where isUnwanted: (Element) -> Bool) {
        heap.removeAll { isUnwanted($0.element) }
        var position = heap.count / 2
        while position > 0 {
            position -= 1
            siftDown(position)
        }
    }

    // Both functions check only once whether the heap's storage is shared, not at every move.

    @inlinable
    mutating func siftUp(_ start: Int) {
        heap.withUnsafeMutableBufferPointer { heap in
            var position = start
            let moving = heap[position]
            while position > 0 {
                let parent = (position - 1) / 2
                guard moving.precedes(heap[parent]) else { break }
                heap[position] = heap[parent]
                position = parent
            }
            heap[position] = moving
        }
    }

    @inlinable
    mutating func siftDown(_ start: Int) {
        heap.withUnsafeMutableBufferPointer { heap in
            var position = start
            let moving = heap[position]
            while true {
                var child = 2 * position + 1
                guard child < heap.count else { break }
                if child + 1 < heap.count, heap[child + 1].precedes(heap[child]) { child += 1 }
                guard heap[child].precedes(moving) else { break }
                heap[position] = heap[child]
                position = child
            }
            heap[position] = moving
        }
    }
}

extension EventQueue: Sendable where Element: Sendable {}
extension EventQueue.Slot: Sendable where Element: Sendable {}
