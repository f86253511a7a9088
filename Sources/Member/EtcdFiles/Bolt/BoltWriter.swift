internal import Bytes

/// Writes a bbolt file from front to back, with memory for a few pages. Buckets and their keys must be added in ascending order.
///
/// The first page names the last one. So the same entries are added twice: first to a writer without a ``Layout``, which
/// only measures, and then to one with the layout that the first has returned.
struct BoltWriter: Sendable {
    struct Layout: Hashable, Sendable {
        var rootPage: UInt64
        var pageCount: UInt64

        var fileBytes: Int { Int(pageCount) * BoltWriter.pageBytes }
    }

    private struct Child: Sendable {
        var key: [UInt8]
        var page: UInt64
    }

    static let pageBytes = 4_096
    private static let freelistPage: UInt64 = 2

    /// The pages that were written and not taken yet.
    var output: [UInt8] = []
    private let layout: Layout?
    private var nextPage = BoltWriter.freelistPage + 1
    /// The elements of the current leaf, and their keys and values. A writer that measures has only the first key.
    private var elements: [(keyBytes: Int, valueBytes: Int)] = []
    private var data: [UInt8] = []
    private var leafBytes = BoltFormat.pageHeaderBytes
    private var leafFlags: UInt32 = 0
    /// For each level above the leaves, the pages that no branch page refers to yet.
    private var levels: [[Child]] = []
    private var buckets: [Child] = []

    init(_ layout: Layout? = nil) {
        self.layout = layout
        guard let layout else { return }
        for transaction: UInt64 in [0, 1] { writeMeta(layout, transaction: transaction) }
        // An empty list of free pages. etcd needs none, but older tools do.
        writeHeader(Self.freelistPage, .freelist, elements: 0, pages: 1)
        pad(from: output.count - BoltFormat.pageHeaderBytes)
    }

    mutating func add(key: [UInt8], value: [UInt8]) {
        add(key: key, valueBytes: value.count) { $0 += value }
    }

    /// - Parameter value: appends `valueBytes` bytes. A writer that measures does not call it.
    mutating func add(key: [UInt8], valueBytes: Int, value: (inout [UInt8]) -> Void) {
        let bytes = BoltFormat.elementBytes + key.count + valueBytes
        let room = Self.pages(for: leafBytes) * Self.pageBytes
        // A leaf grows by overflow pages instead of wasting more than an eighth. Otherwise values of 2 KiB would double the file.
        if !elements.isEmpty, leafBytes + bytes > room, (room - leafBytes) * 8 <= room { writeLeaf() }
        if layout != nil {
            let start = data.count
            data += key
            value(&data)
            invariant(data.count - start == key.count + valueBytes, "a value has the length that was measured")
        } else if elements.isEmpty {
            data += key
        }
        elements.append((key.count, valueBytes))
        leafBytes += bytes
    }

    /// Ends the bucket that has all entries since the previous one.
    mutating func endBucket(named name: String) { buckets.append(Child(key: Array(name.utf8), page: endTree())) }

    /// Writes the tree of buckets.
    mutating func finish() -> Layout {
        leafFlags = BoltFormat.bucketFlag
        for bucket in buckets {
            add(key: bucket.key, valueBytes: BoltFormat.bucketHeaderBytes) { value in
                value.appendLittleEndian(bucket.page)
                value.appendLittleEndian(UInt64(0))
            }
        }
        let root = endTree()
        let written = Layout(rootPage: root, pageCount: nextPage)
        invariant(layout == nil || layout == written, "a file has the layout that was measured")
        return written
    }

    /// Writes the remaining pages of a tree and returns its root.
    private mutating func endTree() -> UInt64 {
        if !elements.isEmpty || levels.isEmpty { writeLeaf() }
        var level = 0
        while level < levels.count - 1 || levels[level].count > 1 {
            writeBranch(level, children: levels[level].count)
            level += 1
        }
        defer { levels = [] }
        return levels[level][0].page
    }

    private mutating func writeLeaf() {
        let (start, page) = (output.count, beginPage(.leaf, elements: elements.count, bytes: leafBytes))
        if layout != nil {
            var position = elements.count * BoltFormat.elementBytes
            output.append(atMost: position) { [leafFlags, elements] writer in
                for element in elements {
                    writer.writeBigEndian(leafFlags.byteSwapped)
                    writer.writeBigEndian(UInt32(position).byteSwapped)
                    writer.writeBigEndian(UInt32(element.keyBytes).byteSwapped)
                    writer.writeBigEndian(UInt32(element.valueBytes).byteSwapped)
                    position += element.keyBytes + element.valueBytes - BoltFormat.elementBytes
                }
            }
            output += data
            pad(from: start)
        }
        let first = Array(data.prefix(elements.first?.keyBytes ?? 0))
        elements.removeAll(keepingCapacity: true)
        data.removeAll(keepingCapacity: true)
        leafBytes = BoltFormat.pageHeaderBytes
        add(Child(key: first, page: page), to: 0)
    }

    /// Two children always stay behind for the next page: bbolt panics when it rebalances a branch that has only one.
    private mutating func add(_ child: Child, to level: Int) {
        if level == levels.count { levels.append([]) }
        levels[level].append(child)
        let count = levels[level].count
        if count >= 4, Self.branchBytes(levels[level].dropLast()) > Self.pageBytes {
            writeBranch(level, children: count - 2)
        }
    }

    private mutating func writeBranch(_ level: Int, children count: Int) {
        let children = levels[level].prefix(count)
        let (start, page) = (output.count, beginPage(.branch, elements: count, bytes: Self.branchBytes(children)))
        if layout != nil {
            var position = count * BoltFormat.elementBytes
            for child in children {
                output.appendLittleEndian(UInt32(position))
                output.appendLittleEndian(UInt32(child.key.count))
                output.appendLittleEndian(child.page)
                position += child.key.count - BoltFormat.elementBytes
            }
            for child in children { output += child.key }
            pad(from: start)
        }
        levels[level].removeFirst(count)
        add(Child(key: children[0].key, page: page), to: level + 1)
    }

    private mutating func writeMeta(_ layout: Layout, transaction: UInt64) {
        let start = output.count
        writeHeader(transaction, .meta, elements: 0, pages: 1)
        for field in [BoltFormat.magic, BoltFormat.version, UInt32(Self.pageBytes), 0] {
            output.appendLittleEndian(field)
        }
        for field in [layout.rootPage, 0, Self.freelistPage, layout.pageCount, transaction] {
            output.appendLittleEndian(field)
        }
        output.appendLittleEndian(BoltFormat.checksum(output[(start + BoltFormat.pageHeaderBytes)...]))
        pad(from: start)
    }

    private mutating func beginPage(_ kind: BoltFormat.PageKind, elements: Int, bytes: Int) -> UInt64 {
        let (page, pages) = (nextPage, Self.pages(for: bytes))
        nextPage += UInt64(pages)
        if layout != nil { writeHeader(page, kind, elements: elements, pages: pages) }
        return page
    }

    private mutating func writeHeader(_ page: UInt64, _ kind: BoltFormat.PageKind, elements: Int, pages: Int) {
        output.appendLittleEndian(page)
        output.appendLittleEndian(kind.rawValue)
        output.appendLittleEndian(UInt16(elements))
        output.appendLittleEndian(UInt32(pages - 1))
    }

    private mutating func pad(from start: Int) {
        let bytes = output.count - start
        output += [UInt8](repeating: 0, count: Self.pages(for: bytes) * Self.pageBytes - bytes)
    }

    private static func pages(for bytes: Int) -> Int { (bytes + pageBytes - 1) / pageBytes }

    private static func branchBytes(_ children: ArraySlice<Child>) -> Int {
        children.reduce(BoltFormat.pageHeaderBytes) { $0 + BoltFormat.elementBytes + $1.key.count }
    }
}
