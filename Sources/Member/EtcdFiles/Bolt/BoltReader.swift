internal import Coordination

/// A file that a reader gets from its caller.
public struct FileContents {
    public let size: Int
    /// Returns `count` bytes from `offset` on, or fewer if the file ends or cannot be read.
    let read: (_ count: Int, _ offset: Int) -> [UInt8]

    public init(size: Int, read: @escaping (_ count: Int, _ offset: Int) -> [UInt8]) {
        self.size = size
        self.read = read
    }

    public init(_ bytes: [UInt8]) {
        self.init(size: bytes.count) { count, offset in Array(bytes.dropFirst(offset).prefix(count)) }
    }
}

/// Reads the buckets of a bbolt file. Any bytes result in entries or in an error, in time that is linear in the file's size.
///
/// It follows the trees from the root. Free pages hold old data that looks valid, and are never read.
struct BoltReader {
    struct Bucket {
        var name: [UInt8]
        /// The value of its element in the tree of buckets.
        fileprivate var value: [UInt8]
    }

    typealias Visit = (_ key: UnsafeRawBufferPointer, _ value: UnsafeRawBufferPointer, _ isBucket: Bool)
        throws(BackupFileError) -> Void

    private struct Meta {
        var pageBytes: Int
        var rootPage: UInt64
        var pageCount: UInt64
        var transaction: UInt64
    }

    /// The state of a walk through one tree.
    private struct Walk {
        var lastKey: [UInt8]?
        var depth = 0
        var readsOnlyLastLeaf = false
    }

    /// Every branch has two children or more, so a deeper tree would have more pages than a file can hold.
    private static let depthMax = 64

    private let file: FileContents
    private let meta: Meta
    /// The pages that were not read yet. A damaged file may refer to a page twice, and this ends such a loop.
    private var pagesLeft: Int

    /// The length of the database. A file can have more bytes after it.
    var databaseBytes: Int { Int(meta.pageCount) * meta.pageBytes }

    init(_ file: FileContents) throws(BackupFileError) {
        self.file = file
        let first = Self.readMeta(file, at: 0)
        let offsets = (try? first.get()).map { [$0.pageBytes] } ?? BoltFormat.pageSizes
        let second = offsets.lazy.compactMap { offset in
            (try? Self.readMeta(file, at: offset).get()).flatMap { $0.pageBytes == offset ? $0 : nil }
        }.first
        if let second, (try? first.get())?.transaction ?? 0 <= second.transaction {
            meta = second
        } else {
            meta = try first.get()
        }
        guard meta.pageCount <= UInt64(file.size / meta.pageBytes) else { throw .backup(.cutShort) }
        pagesLeft = Int(meta.pageCount)
    }

    /// Returns all buckets in ascending order of names. Call it once.
    mutating func buckets() throws(BackupFileError) -> [Bucket] {
        var buckets: [Bucket] = []
        var walk = Walk()
        try readPage(meta.rootPage, &walk) { [root = meta.rootPage] (key, value, isBucket) throws(BackupFileError) in
            guard isBucket, value.count >= BoltFormat.bucketHeaderBytes else { throw .damagedPage(root) }
            buckets.append(Bucket(name: Array(key), value: Array(value)))
        }
        return buckets
    }

    /// Visits the entries of a bucket in ascending order of keys. Call it once for each bucket.
    mutating func forEach(in bucket: Bucket, onlyOfLastLeaf: Bool = false, _ visit: Visit) throws(BackupFileError) {
        var walk = Walk(readsOnlyLastLeaf: onlyOfLastLeaf)
        let root = bucket.value.withUnsafeBytes { $0.littleEndian(UInt64.self, at: 0) }
        guard root == 0 else { return try readPage(root, &walk, visit) }
        let page = Array(bucket.value.dropFirst(BoltFormat.bucketHeaderBytes))
        try readElements(of: page, number: meta.rootPage, &walk, visit)
    }

    private mutating func readPage(_ number: UInt64, _ walk: inout Walk, _ visit: Visit) throws(BackupFileError) {
        guard number >= 2, number < meta.pageCount, walk.depth < Self.depthMax else { throw .damagedPage(number) }
        let offset = Int(number) * meta.pageBytes
        var page = file.read(meta.pageBytes, offset)
        guard page.count == meta.pageBytes else { throw .backup(.cutShort) }
        let (own, overflow) = page.withUnsafeBytes {
            ($0.littleEndian(UInt64.self, at: 0), Int($0.littleEndian(UInt32.self, at: 12)))
        }
        pagesLeft -= 1 + overflow
        guard own == number, UInt64(overflow) < meta.pageCount - number, pagesLeft >= 0 else {
            throw .damagedPage(number)
        }
        if overflow > 0 { page += file.read(overflow * meta.pageBytes, offset + meta.pageBytes) }
        walk.depth += 1
        try readElements(of: page, number: number, &walk, visit)
        walk.depth -= 1
    }

    private mutating func readElements(
        of page: [UInt8], number: UInt64, _ walk: inout Walk, _ visit: Visit
    ) throws(BackupFileError) {
        guard page.count >= BoltFormat.pageHeaderBytes else { throw .damagedPage(number) }
        let children: Result<[UInt64], BackupFileError> = page.withUnsafeBytes { page in
            Result { () throws(BackupFileError) in
                let count = Int(page.littleEndian(UInt16.self, at: 10))
                let end = BoltFormat.pageHeaderBytes + count * BoltFormat.elementBytes
                guard end <= page.count else { throw .damagedPage(number) }
                let elements = stride(from: BoltFormat.pageHeaderBytes, to: end, by: BoltFormat.elementBytes)
                switch BoltFormat.PageKind(rawValue: page.littleEndian(UInt16.self, at: 8)) {
                case .branch where count > 0: return elements.map { page.littleEndian(UInt64.self, at: $0 + 8) }
                case .leaf:
                    try Self.readLeaf(page, number: number, elements, dataStart: end, &walk, visit)
                    return []
                case .branch, .meta, .freelist, nil: throw .damagedPage(number)
                }
            }
        }
        for child in try children.get().suffix(walk.readsOnlyLastLeaf ? 1 : .max) { try readPage(child, &walk, visit) }
    }

    private static func readLeaf(
        _ page: UnsafeRawBufferPointer, number: UInt64, _ elements: StrideTo<Int>, dataStart: Int, _ walk: inout Walk,
        _ visit: Visit
    ) throws(BackupFileError) {
        var end = dataStart
        var last: UnsafeRawBufferPointer?
        for element in elements {
            let keyStart = element + Int(page.littleEndian(UInt32.self, at: element + 4))
            let valueStart = keyStart + Int(page.littleEndian(UInt32.self, at: element + 8))
            let valueEnd = valueStart + Int(page.littleEndian(UInt32.self, at: element + 12))
            // Elements that overlap could make a small file expand to any size.
            guard keyStart >= end, keyStart < valueStart, valueEnd <= page.count else { throw .damagedPage(number) }
            end = valueEnd
            let key = UnsafeRawBufferPointer(rebasing: page[keyStart..<valueStart])
            guard last?.lexicographicallyPrecedes(key) ?? walk.lastKey?.lexicographicallyPrecedes(key) ?? true else {
                throw .damagedPage(number)
            }
            last = key
            let isBucket = page.littleEndian(UInt32.self, at: element) & BoltFormat.bucketFlag != 0
            try visit(key, UnsafeRawBufferPointer(rebasing: page[valueStart..<valueEnd]), isBucket)
        }
        if let last { walk.lastKey = Array(last) }
    }

    private static func readMeta(_ file: FileContents, at offset: Int) -> Result<Meta, BackupFileError> {
        file.read(BoltFormat.metaBytes, offset).withUnsafeBytes { page in
            guard page.count >= 20, page.littleEndian(UInt32.self, at: 16) == BoltFormat.magic else {
                return .failure(.backup(.notABackup))
            }
            guard page.count == BoltFormat.metaBytes else { return .failure(.backup(.cutShort)) }
            let meta = Meta(
                pageBytes: Int(page.littleEndian(UInt32.self, at: 24)),
                rootPage: page.littleEndian(UInt64.self, at: 32), pageCount: page.littleEndian(UInt64.self, at: 56),
                transaction: page.littleEndian(UInt64.self, at: 64))
            guard page.littleEndian(UInt64.self, at: 72) == BoltFormat.checksum(page[16..<72]) else {
                return .failure(.backup(.damagedHeader))
            }
            let version = page.littleEndian(UInt32.self, at: 20)
            guard version == BoltFormat.version else { return .failure(.unknownDatabaseFormat(version)) }
            return BoltFormat.pageSizes.contains(meta.pageBytes) ? .success(meta) : .failure(.backup(.damagedHeader))
        }
    }
}
