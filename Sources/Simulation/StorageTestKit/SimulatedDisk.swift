public import Determinism
public import Storage

/// A member's data directory: a page cache and a disk, both in memory.
///
/// ``crash(_:using:)`` loses, keeps or tears unflushed data. ``faults`` sets the errors that operations return; `damage` changes stored data.
/// Operations take no time here: the simulator's `DiskLatency` models that.
public struct SimulatedDisk: Sendable {
    /// The unit that a disk writes atomically.
    public static let sectorBytes = 512

    public var faults = DiskFaults()
    var names = NameTable()
    var files: [DiskFile] = []
    var stale = StaleSectors()
    var unusedFiles: [Int] = []
    private var filesMade = StaleSectors.removed
    /// The space that the files use, in whole sectors. A deleted file uses none, although a crash may restore it.
    public internal(set) var usedBytes = 0
    /// Random choices within operations: the sectors that a failed flush wrote, the bit that was misread.
    private var chance: SplitMix64

    public init(seed: UInt64 = 0) { chance = SplitMix64(seed: seed) }

    public mutating func perform(_ operation: DiskOperation) -> DiskCompletion {
        if let failure = faults.rejection(of: operation) { return reject(operation, with: failure) }
        switch operation {
        case .create(let id, let file): return completion(id, create(file))
        case .zeroFill(let id, let file, let at, let count): return completion(id, zeroFill(file, at, count))
        case .write(let id, let file, let at, let bytes): return completion(id, write(file, at, bytes))
        case .flush(let id, let file):
            guard let file = names.look(for: file) else { return .failed(id, .missingFile) }
            files[file].flush(&stale)
            return .done(id)
        case .rename(let id, let from, let to): return completion(id, rename(from, to))
        case .flushDirectory(let id):
            flushNames()
            return .done(id)
        case .delete(let id, let file): return completion(id, delete(file))
        case .list(let id):
            return .listed(id, names.entries.map { FileInfo(name: $0.name, bytes: files[$0.file].cached.count) })
        case .read(let id, let file, let at, let count), .reread(let id, let file, let at, let count):
            guard let position = names.look(for: file) else { return .failed(id, .missingFile) }
            let bytes = read(position, at, count)
            guard !bytes.isEmpty, let misreading = faults.misreading(of: file) else { return .read(id, bytes) }
            return .read(id, misread(bytes, of: position, misreading))
        }
    }

    /// Fails the operation with all its consequences: a failed flush drops the data that it should have written.
    public mutating func reject(_ operation: DiskOperation, with failure: DiskError) -> DiskCompletion {
        if case .flush(_, let file) = operation, let file = names.look(for: file) {
            files[file].failFlush(writingSome: faults.failedFlushWritesSome, &stale, &chance)
        }
        return .failed(operation.id, failure)
    }

    /// Cuts the power, which loses the cache. The configured faults stay active.
    @discardableResult
    public mutating func crash(_ mode: DiskCrash, using random: inout SplitMix64) -> DiskCrashReport {
        var report = DiskCrashReport()
        for file in files.indices { files[file].crash(mode, &stale, &report, &random) }
        names.crash(mode, &report, &random)
        forgetUnreachable()
        recountUsedBytes()
        return report
    }

    /// Shortens a file that is longer, like ftruncate(2).
    public mutating func shorten(_ name: FileName, to length: Int) {
        guard let file = names.look(for: name), length < files[file].cached.count else { return }
        files[file].truncate(to: length)
        recountUsedBytes()
    }

    // MARK: Operations

    private func completion(_ id: OperationID, _ failure: DiskError?) -> DiskCompletion {
        if let failure { return .failed(id, failure) }
        return .done(id)
    }

    private mutating func create(_ name: FileName) -> DiskError? {
        guard let file = names.look(for: name) else { return make(name) == nil ? .fullDisk : nil }
        release(file)
        files[file].empty()
        return nil
    }

    private mutating func zeroFill(_ name: FileName, _ offset: Int, _ count: Int) -> DiskError? {
        guard let file = names.look(for: name) ?? make(name) else { return .fullDisk }
        guard count > 0 else { return nil }
        let end = reserve(offset..<offset + count, of: file)
        if offset < end { files[file].zeroFill(offset..<end) }
        return end < offset + count ? .fullDisk : nil
    }

    private mutating func write(_ name: FileName, _ offset: Int, _ bytes: [UInt8]) -> DiskError? {
        guard let file = names.look(for: name) else { return .missingFile }
        guard !bytes.isEmpty else { return nil }
        let end = reserve(offset..<offset + bytes.count, of: file)
        if offset < end { files[file].write(bytes[..<(end - offset)], at: offset) }
        return end < offset + bytes.count ? .fullDisk : nil
    }

    private mutating func rename(_ from: FileName, _ target: FileName) -> DiskError? {
        guard let file = names.look(for: from) else { return .missingFile }
        if let replaced = names.look(for: target), replaced != file { release(replaced) }
        names.rename(from, to: target, file: file)
        return nil
    }

    private mutating func delete(_ name: FileName) -> DiskError? {
        guard let file = names.look(for: name) else { return .missingFile }
        release(file)
        names.remove(name)
        return nil
    }

    private func read(_ file: Int, _ offset: Int, _ count: Int) -> [UInt8] {
        let length = files[file].cached.count
        let start = min(max(offset, 0), length)
        return Array(files[file].cached[start..<start + min(max(count, 0), length - start)])
    }

    private mutating func misread(_ bytes: [UInt8], of file: Int, _ misreading: DiskFaults.Misreading) -> [UInt8] {
        switch misreading {
        case .bit:
            var wrong = bytes
            wrong[chance.draw(below: bytes.count)] ^= 1 << UInt8(chance.draw(below: 8))
            return wrong
        case .place:
            let places = (files[file].cached.count - bytes.count) / Self.sectorBytes + 1
            return read(file, chance.draw(below: places) * Self.sectorBytes, bytes.count)
        }
    }

    // MARK: Files and space

    /// Reserves space for a range of the file. Returns the end of the part that fits.
    private mutating func reserve(_ range: Range<Int>, of file: Int) -> Int {
        let length = files[file].cached.count
        guard range.upperBound > length else { return range.upperBound }
        let held = DiskFile.sectors(length)
        let wanted = DiskFile.sectors(range.upperBound) - held
        let granted = min(wanted, max(0, faults.capacityBytes - usedBytes) / Self.sectorBytes)
        let end = granted == wanted ? range.upperBound : (held + granted) * Self.sectorBytes
        // If not even the first byte fits, the file keeps its length.
        if end > range.lowerBound { usedBytes += granted * Self.sectorBytes }
        return end
    }

    /// Creates an empty file; nil if there is no free sector.
    private mutating func make(_ name: FileName) -> Int? {
        guard faults.capacityBytes - usedBytes >= Self.sectorBytes else { return nil }
        let file = add(contents: [])
        names.set(name, to: file)
        return file
    }

    /// Creates a file without a name.
    mutating func add(contents: [UInt8]) -> Int {
        filesMade += 1
        let file = DiskFile(number: filesMade, contents: contents)
        guard let position = unusedFiles.popLast() else {
            files.append(file)
            return files.count - 1
        }
        files[position] = file
        return position
    }

    /// Frees the file's blocks. Files that reuse them may show the old contents.
    mutating func release(_ file: Int) {
        let contents = files[file].cached
        usedBytes -= DiskFile.sectors(contents.count) * Self.sectorBytes
        let sectors = contents.count / Self.sectorBytes
        let step = max(1, sectors / StaleSectors.perRemovedFileMax)
        contents.withUnsafeBytes { bytes in
            for sector in stride(from: 0, to: sectors, by: step).prefix(StaleSectors.perRemovedFileMax) {
                let start = sector * Self.sectorBytes
                stale.remember(
                    StaleSectors.Place(file: StaleSectors.removed, sector: sector),
                    UnsafeRawBufferPointer(rebasing: bytes[start..<start + Self.sectorBytes]))
            }
        }
    }

    mutating func flushNames() {
        if names.flush() { forgetUnreachable() }
    }

    private mutating func forgetUnreachable() {
        for file in files.indices where !names.isReachable(file) && !unusedFiles.contains(file) {
            files[file] = DiskFile(number: StaleSectors.removed)
            unusedFiles.append(file)
        }
    }

    private mutating func recountUsedBytes() {
        usedBytes = names.entries.reduce(0) {
            $0 + DiskFile.sectors(files[$1.file].cached.count) * Self.sectorBytes
        }
    }
}
