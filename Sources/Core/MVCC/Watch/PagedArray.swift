/// An array that grows by whole pages, so appending an element never moves the existing ones.
struct PagedArray<Element: Sendable>: Sendable {
    private static var pageBits: Int { 9 }

    private var pages: [[Element]] = []
    private(set) var count = 0

    subscript(index: Int) -> Element {
        @inline(__always) _read { yield pages[index >> Self.pageBits][index & (1 << Self.pageBits - 1)] }
        @inline(__always) _modify { yield &pages[index >> Self.pageBits][index & (1 << Self.pageBits - 1)] }
    }

    mutating func append(_ element: Element) {
        if count & (1 << Self.pageBits - 1) == 0 {
            pages.append([])
            // The first page grows as needed, because most arrays stay small.
            if count > 0 { pages[pages.count - 1].reserveCapacity(1 << Self.pageBits) }
        }
        pages[pages.count - 1].append(element)
        count += 1
    }
}
