internal import Bytes
internal import Raft
internal import Storage
internal import StorageTestKit

/// A member's data directory with some bytes changed: its log, hard state, identity and snapshots.
///
/// The input is the mode, followed by changes to a valid directory. Each change is: file 1 · kind of change 1 · offset 2 · count 1 · bytes.
/// With an even mode the target corrects all checksums afterwards, so that the parser reads the changed contents.
enum DirectoryTarget {
    static let target = FuzzTarget(
        "member-directory", "a member's log, hard state, identity and snapshots on its disk", inputBytesMax: 600,
        allocationMebibytesMax: 80, seeds: seeds, check: check)

    private static let names = MemberDirectory.files.keys.sorted()

    @Sendable
    private static func check(_ input: [UInt8]) throws {
        var files = MemberDirectory.files
        change(&files, input.dropFirst())
        for (name, bytes) in files where input.first.map({ $0 & 1 == 0 }) == true {
            files[name] = MemberDirectory.sealed(name, bytes)
        }
        var disk = SimulatedDisk()
        for name in names { if let bytes = files[name] { disk.replace(name, with: bytes) } }
        var run = DirectoryRun(disk)
        guard let first = try run.start() else { return }
        // Only a faulty program writes records with valid checksums that contradict each other. A member may stop at its first write in this case.
        guard input.first.map({ $0 & 1 == 1 }) == true else { return }
        // The recovered log accepts another entry, and the next start recovers all of them.
        let last = first.entries.last?.index ?? first.snapshot?.index ?? .zero
        var next = first.hardState
        if last.position < 1 << 60, next.promisedEnd == nil, next.term.number < 1 << 60 {
            next.term = next.term.next
            next.vote = nil
            try run.persist(next, MemberDirectory.entry(last.position + 1, next.term, bytes: 30))
            guard let second = try run.start() else {
                throw BrokenProperty("a directory with which a member has started is good for the next start")
            }
            try require(
                second.entries.last?.index.position == last.position + 1, "what was written is there after a start")
            try require(second.hardState.term == next.term, "the hard state is there after a start")
            try require(
                second.entries.dropLast().elementsEqual(first.entries.suffix(max(0, second.entries.count - 1))),
                "what was recovered once is recovered again")
        }
    }

    private static func change(_ files: inout [FileName: [UInt8]], _ changes: ArraySlice<UInt8>) {
        Array(changes).withUnsafeBytes { buffer in
            var cursor = ByteCursor(buffer)
            while let file = cursor.readBigEndian(UInt8.self), let kind = cursor.readBigEndian(UInt8.self),
                let place = cursor.readBigEndian(UInt16.self), let count = cursor.readBigEndian(UInt8.self)
            {
                let name = names[Int(file) % names.count]
                let bytes = cursor.readBytes(min(Int(count), cursor.count)) ?? []
                guard var content = files[name] else { continue }
                let start = min(Int(place), content.count)
                switch kind % 8 {
                case 6: content.removeSubrange(start...)
                case 7:
                    files[name] = nil
                    continue
                default: content.replaceSubrange(start..<min(content.count, start + bytes.count), with: bytes)
                }
                files[name] = content
            }
        }
    }

    @Sendable
    private static func seeds() -> [[UInt8]] {
        // Fields of the headers: lengths, kinds, indexes and terms.
        let places: [UInt8] = [4, 8, 9, 10, 16, 32, 40, 56, 64]
        let fields = names.indices.flatMap { file in
            places.map { place in [0, UInt8(file), 0, 0, place, 2, 0, 1] as [UInt8] }
        }
        return [[0], [1]] + fields
            + names.indices.flatMap { [[1, UInt8($0), 6, 2, 0, 0], [1, UInt8($0), 7, 0, 0, 0]] }
    }
}
