/// A first-in, first-out queue. Removing the first element takes amortized constant time.
public struct Queue<Element> {
    @usableFromInline var elements: [Element] = []
    /// The number of elements at the front of `elements` that were already removed from the queue.
    @usableFromInline var taken = 0

    @inlinable public init() {}

    @inlinable public var count: Int { elements.count - taken }
    @inlinable public var isEmpty: Bool { count == 0 }
    @inlinable public var first: Element? { isEmpty ? nil : elements[taken] }
    @inlinable public var all: ArraySlice<Element> { elements[taken...] }

    @inlinable public mutating func append(_ element: Element) { elements.append(element) }

    @inlinable public mutating func popFirst() -> Element? {
        guard let first else { return nil }
        taken += 1
        if taken > elements.count / 2 { forgetTaken() }
        return first
    }

    @inlinable public mutating func removeAll(where isGone: (Element) -> Bool) {
        forgetTaken()
        elements.removeAll(where: isGone)
    }

    @usableFromInline mutating func forgetTaken() {
        elements.removeFirst(taken)
        taken = 0
    }
}

extension Queue: Sendable where Element: Sendable {}
