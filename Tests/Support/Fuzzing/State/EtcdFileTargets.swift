internal import Bytes
internal import Coordination
internal import EtcdFiles
internal import Protobuf

/// The files of etcd that a restore reads.
enum EtcdFileTargets {
    /// Most of a database is padding, so the input describes one:
    ///
    ///     number of changed bytes (1) · page (1), offset (2) and value (1) of each · bucket (1), key and value of each record
    static let snapshot = FuzzTarget(
        "etcd-snapshot", "records and pages of etcd's database", allocationMebibytesMax: 80, seeds: snapshotSeeds,
        check: checkSnapshot)

    /// The input is both a file as it is, and the types (1) and data of records that get the right checksums.
    static let log = FuzzTarget(
        "etcd-log", "the last file of etcd's write-ahead log", seeds: { [[2, 7, 0x10, 1, 0x18, 5, 0x22, 1, 9, 4, 0]] },
        check: checkLog)

    private static let bucketNames = [
        "key", "meta", "lease", "auth", "authUsers", "authRoles", "holdfast", "members", "cluster",
    ]

    @Sendable
    private static func checkSnapshot(_ input: [UInt8]) throws {
        let file = FileContents(database(describedBy: input))
        guard let backup = try? BackupFile(file, .init(hash: .ignored, keepsOutdatedRegistries: input.count % 2 == 0)),
            let restored = try? backup.state.restoredAtSameRevision(from: backup.digest)
        else { return }
        let encoded = StateSeeds.encoded(restored)
        var decoder = StateSnapshotDecoder()
        _ = decoder.add(encoded)
        try require(decoder.state != nil, "a member can open a state that was restored")
        let again = try? BackupFile(FileContents(written(restored)))
        try require(again.map { StateSeeds.encoded($0.state) } == encoded, "a state that was written is read the same")
    }

    private static func database(describedBy input: [UInt8]) -> [UInt8] {
        input.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            let changes = cursor.readBytes(4 * Int((cursor.readBigEndian(UInt8.self) ?? 0) % 8)) ?? []
            var contents = BoltContents()
            contents.buckets = ["key": [:], "meta": [:]]
            while let bucket = cursor.readBigEndian(UInt8.self), let key = cursor.readLengthPrefixed(),
                let value = cursor.readLengthPrefixed()
            {
                contents.buckets[bucketNames[Int(bucket) % bucketNames.count], default: [:]][key] = value
            }
            var file = contents.database
            for at in stride(from: 0, to: changes.count, by: 4) {
                let offset = Int(changes[at]) << 12 | Int(changes[at + 1] & 0xF) << 8 | Int(changes[at + 2])
                file[offset % file.count] = changes[at + 3]
            }
            return file
        }
    }

    private static func written(_ state: CoordinationState) -> [UInt8] {
        var writer = EtcdSnapshotWriter(state, clusterID: 1)
        var file: [UInt8] = []
        while case let step = writer.next(bytesMax: 1 << 20), step != .ended {
            if case .piece(let piece, _) = step { file += piece }
        }
        return file
    }

    /// Each state as a Holdfast backup, and as a plain etcd snapshot without Holdfast's data.
    @Sendable
    private static func snapshotSeeds() -> [[UInt8]] {
        StateSeeds.states.compactMap { try? BoltContents(reading: written($0)) }.flatMap { contents in
            [[], ["holdfast"]].map { (omitted: [String]) in
                var seed: [UInt8] = [0]
                for (number, name) in bucketNames.enumerated() where !omitted.contains(name) {
                    let entries = contents.buckets[name] ?? [:]
                    for (key, value) in entries.sorted(by: { $0.key.lexicographicallyPrecedes($1.key) }) {
                        seed.append(UInt8(number))
                        seed.appendLengthPrefixed(key)
                        seed.appendLengthPrefixed(value)
                    }
                }
                return seed
            }
        }
    }

    @Sendable
    private static func checkLog(_ input: [UInt8]) throws {
        var file: [UInt8] = []
        var checksum = CRC32C()
        input.withUnsafeBytes { bytes in
            var cursor = ByteCursor(bytes)
            while let type = cursor.readBigEndian(UInt8.self), let data = cursor.readLengthPrefixed() {
                checksum.add(data)
                var record: [UInt8] = []
                record.appendField(1, UInt64(type))
                record.appendField(2, checksum.value)
                record.appendField(3, data)
                file.appendBigEndian(UInt64(record.count).byteSwapped)
                file += record
            }
        }
        for bytes in [input, file] {
            guard let tail = WALTail(FileContents(bytes), firstIndex: 3) else { continue }
            try require(tail.lastIndexWithData <= tail.lastIndex, "the last entry with data is in the log")
        }
    }
}
