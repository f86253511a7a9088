internal import Bytes
internal import Raft
internal import Storage
internal import StorageTestKit

/// A valid data directory of a member: a few small segments, a snapshot, and an identity.
enum MemberDirectory {
    static let identity = Identity(clusterID: 0xC1, memberID: MemberID(0xA), group: 3, storeID: 0x57)

    static let options: StorageOptions = {
        var options = StorageOptions()
        options.segmentBytes = 8_192
        options.entryBytesMax = 1_024
        options.batchBytesMax = 2_048
        options.readBytes = 1_000
        options.fillBytes = 4_096
        options.snapshotChunkBytes = 100
        options.snapshotFlushBytes = 250
        options.snapshotBytesPendingMax = 400
        return options
    }()

    /// The files by name.
    static let files: [FileName: [UInt8]] = {
        var run = DirectoryRun(SimulatedDisk())
        _ = try? run.start()
        let configuration = Configuration(
            voters: [MemberID(1), MemberID(0xA)],
            addresses: [.init(member: MemberID(0xA), peerURLs: ["http://10.0.0.1:2380"])])
        for index in 1...24 as ClosedRange<UInt64> {
            let term = Term(1 + index / 10)
            let state = HardState(term: term, vote: MemberID(1), commit: LogIndex(index / 2))
            try? run.persist(state, entry(index, term, bytes: 400))
            guard index == 12 else { continue }
            run.save(
                SnapshotMetadata(
                    index: LogIndex(10), term: Term(2), stamp: ClusterTime(nanoseconds: 100),
                    configuration: configuration),
                [UInt8](repeating: 5, count: 250))
        }
        return Dictionary(uniqueKeysWithValues: run.disk.image.files.map { ($0.name, $0.contents) })
    }()

    static func entry(_ index: UInt64, _ term: Term, bytes: Int) -> Entry {
        Entry(
            index: LogIndex(index), term: term, stamp: ClusterTime(nanoseconds: index * 10), kind: .command,
            payload: [UInt8](repeating: UInt8(truncatingIfNeeded: index), count: bytes))
    }

    // MARK: Checksums, as documented for Storage

    static func sealed(_ name: FileName, _ bytes: [UInt8]) -> [UInt8] {
        if name.rawValue == "identity", bytes.count >= 4 {
            var sealed = Array(bytes.dropLast(4))
            sealed.appendBigEndian(CRC32C.of(sealed))
            return sealed
        }
        if name.rawValue.hasPrefix("wal-"), let number = UInt64(name.rawValue.dropFirst(4), radix: 16) {
            return sealedSegment(bytes, number)
        }
        return name.rawValue.hasPrefix("snapshot-") ? sealedSnapshot(bytes) : bytes
    }

    private static func sealedSegment(_ bytes: [UInt8], _ number: UInt64) -> [UInt8] {
        var seed = Array("HFWAL".utf8)
        seed.appendBigEndian(UInt32(2))
        seed.appendBigEndian(identity.clusterID)
        seed.appendBigEndian(identity.memberID.rawValue)
        seed.appendBigEndian(identity.group)
        seed.appendBigEndian(identity.storeID)
        seed.appendBigEndian(number)
        var bytes = bytes
        var place = 0
        var former: [UInt8]?
        while place + 64 <= bytes.count, bytes[place + 8] != 0 {
            let length = big(bytes, place + 4)
            guard length <= bytes.count - place - 64 else { break }
            // Each record contains the checksum of the record before it. For the first record that is in the previous segment, and for the closing
            // record in the next one. Both keep their values.
            if let former, bytes[place + 8] != 6 { bytes.replaceSubrange((place + 12)..<(place + 16), with: former) }
            let end = place + 64 + length
            var checksum: [UInt8] = []
            checksum.appendBigEndian(CRC32C.of(seed + bytes[(place + 4)..<end]))
            bytes.replaceSubrange(place..<(place + 4), with: checksum)
            former = checksum
            place = bytes[place + 10] & 2 == 0 ? end : (end + 511) / 512 * 512
        }
        return bytes
    }

    private static func sealedSnapshot(_ bytes: [UInt8]) -> [UInt8] {
        guard bytes.count >= 20, case let head = big(bytes, 12), head >= 20, head <= bytes.count else { return bytes }
        var sealed = Array(bytes[..<(head - 4)])
        let headChecksum = CRC32C.of(sealed)
        sealed.appendBigEndian(headChecksum)
        var place = head
        var number: UInt32 = 0
        while place + 8 <= bytes.count {
            let length = big(bytes, place)
            // The trailer is an empty chunk, followed by twelve more bytes.
            let end = place + 8 + (length == 0 ? 12 : length)
            guard end <= bytes.count else { break }
            var checked: [UInt8] = []
            checked.appendBigEndian(headChecksum)
            checked.appendBigEndian(number)
            sealed += bytes[place..<(place + 4)]
            sealed.appendBigEndian(CRC32C.of(checked + bytes[(place + 8)..<end]))
            sealed += bytes[(place + 8)..<end]
            number += 1
            place = end
        }
        return sealed + bytes[place...]
    }

    private static func big(_ bytes: [UInt8], _ place: Int) -> Int {
        bytes[place..<(place + 4)].reduce(0) { $0 << 8 | Int($1) }
    }
}

/// Starts a log on a simulated disk, several times in a row.
struct DirectoryRun {
    private(set) var disk: SimulatedDisk
    private var log = DurableLog(options: MemberDirectory.options, identity: MemberDirectory.identity)
    private var requests: UInt64 = 0
    private var recovered: RecoveredLog?
    private var hasFailed = false

    /// No step needs more operations than this.
    private static let operationsMax = 10_000

    init(_ disk: SimulatedDisk) { self.disk = disk }

    /// Returns the log that a new process recovers; nil if it rejects the directory.
    mutating func start() throws -> RecoveredLog? {
        log = DurableLog(options: MemberDirectory.options, identity: MemberDirectory.identity)
        recovered = nil
        hasFailed = false
        try carryOut(.recover)
        try require(recovered != nil || hasFailed, "a start ends with a log or with an error")
        return hasFailed ? nil : recovered
    }

    mutating func persist(_ state: HardState, _ entry: Entry) throws {
        requests += 1
        try carryOut(.persist(PersistID(requests), Persist(hardState: state, append: [entry])))
    }

    mutating func save(_ metadata: SnapshotMetadata, _ bytes: [UInt8]) {
        for input in [.beginSnapshot(metadata), .snapshotBytes(bytes), .finishSnapshot] as [StorageInput] {
            try? carryOut(input)
        }
    }

    private mutating func carryOut(_ input: StorageInput) throws {
        var operations = take(log.step(input))
        var performed = 0
        while let operation = operations.first {
            performed += 1
            try require(performed < Self.operationsMax, "a step comes to an end")
            operations.removeFirst()
            operations += take(log.step(.completed(disk.perform(operation))))
        }
    }

    private mutating func take(_ effects: StorageEffects) -> [DiskOperation] {
        for event in effects.events {
            if case .recovered(let log) = event { recovered = log }
            if case .failed = event { hasFailed = true }
        }
        return effects.operations
    }
}
