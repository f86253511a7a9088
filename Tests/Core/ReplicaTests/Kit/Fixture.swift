import Coordination
import Determinism
import Foundation
import MVCC
import Raft
import Storage
import StorageTestKit
import Testing

@testable import Replica

/// A member's data directory from an earlier release, and the data that its clients saw last.
struct Fixture {
    struct Entry {
        var key: [UInt8]
        var created: Int64
        var modified: Int64
        var version: Int64
        var value: [UInt8]
    }

    /// Every folder of `Fixtures`. `first-release` is from commit 0b02eb4, and a folder with a version is from that release.
    /// The log of `long-entry` has a record that requires directory format version 3.
    static let names = ((try? FileManager.default.contentsOfDirectory(atPath: root.path)) ?? [])
        .filter { FileManager.default.fileExists(atPath: root.appending(path: "\($0)/contents").path) }.sorted()

    private static let root = URL(filePath: #filePath).deletingLastPathComponent().deletingLastPathComponent()
        .appending(path: "Fixtures")

    private(set) var revision: Int64 = 0
    private(set) var entries: [Entry] = []
    /// The keys of registries that were read when the fixture was created.
    private(set) var registries: [Entry] = []
    private var clusterID: UInt64 = 0
    private var member = MemberID(0)
    private let folder: URL
    private var files: [(name: String, bytes: [UInt8])] = []

    init(_ name: String) throws {
        folder = Self.root.appending(path: name)
        var lines = try String(contentsOf: folder.appending(path: "contents"), encoding: .utf8).split(separator: "\n")
        let head = lines.removeFirst().split(separator: " ")
        clusterID = try #require(UInt64(head[1]))
        member = MemberID(try #require(UInt64(head[3])))
        revision = try #require(Int64(head[5]))
        entries = try lines.map { try Self.entry($0) { Array($0.utf8) } }
        let parts = try FileManager.default.contentsOfDirectory(atPath: folder.path).sorted()
        if parts.contains("registries") {
            registries = try String(contentsOf: folder.appending(path: "registries"), encoding: .utf8)
                .split(separator: "\n").map { try Self.entry($0, Self.bytes) }
        }
        for line in try String(contentsOf: folder.appending(path: "lengths"), encoding: .utf8).split(separator: "\n") {
            let (name, length) = (String(line.prefix { $0 != " " }), line.drop { $0 != " " }.dropFirst())
            var bytes = [UInt8](repeating: 0, count: try #require(Int(length)))
            // A part starts at the offset after its name.
            for part in parts where part == name || part.hasPrefix(name + "+") {
                let start = Int(part.dropFirst(name.count + 1)) ?? 0
                let data = [UInt8](try Data(contentsOf: folder.appending(path: part)))
                bytes.replaceSubrange(start..<start + data.count, with: data)
            }
            files.append((name, bytes))
        }
    }

    private static func entry(_ line: Substring, _ decode: (Substring) -> [UInt8]) throws -> Entry {
        let fields = line.split(separator: " ", maxSplits: 4, omittingEmptySubsequences: false)
        let value = fields[4]
        return Entry(
            key: decode(fields[0]), created: try #require(Int64(fields[1])), modified: try #require(Int64(fields[2])),
            version: try #require(Int64(fields[3])),
            value: value.hasPrefix("zeros:") ? Array(repeating: 0, count: Int(value.dropFirst(6)) ?? 0) : decode(value))
    }

    /// Parses hexadecimal digits.
    private static func bytes(_ text: Substring) -> [UInt8] {
        let digits = text.utf8.compactMap { UnicodeScalar($0).properties.numericType == nil ? $0 - 87 : $0 - 48 }
        return stride(from: 0, to: digits.count, by: 2).map { digits[$0] << 4 | digits[$0 + 1] }
    }

    func backup() throws -> [UInt8] { [UInt8](try Data(contentsOf: folder.appending(path: "backup"))) }

    /// The original directory.
    func disk() -> SimulatedDisk {
        var disk = SimulatedDisk()
        for (number, file) in files.enumerated() {
            let id = OperationID(lane: .log, number: UInt64(number))
            let name = FileName(file.name)
            _ = disk.perform(.create(id, file: name))
            _ = disk.perform(.write(id, file: name, at: 0, bytes: file.bytes))
            _ = disk.perform(.flush(id, file: name))
        }
        _ = disk.perform(.flushDirectory(OperationID(lane: .log, number: 0)))
        return disk
    }

    /// Starts the member on this disk without other members, and waits until it has applied its whole log.
    func state(on disk: inout SimulatedDisk) throws -> CoordinationState {
        let now = Instant(nanoseconds: 1_000_000_000)
        var options = StorageOptions()
        options.longEntryBytesMax = 32 << 20
        var recovery = ReplicaRecovery(
            member: member, options: Options(),
            storage: DurableLog(
                options: options, identity: Identity(clusterID: clusterID, memberID: member, storeID: 1)),
            start: .newCluster(Configuration(voters: [member], addresses: [])), seed: 1)
        var progress = recovery.begin(now: now)
        while case .working(let operations) = progress {
            try #require(!operations.isEmpty, "recovery does not go on")
            progress = recovery.completed(operations.map { disk.perform($0) }, now: now)
        }
        guard case .ready(var node, _, var operations) = progress else { throw Unopened(progress: progress) }
        let hasSnapshot = files.contains { $0.name.hasPrefix("snapshot-") }
        try #require(node.raft.firstIndex.position > 1 || !hasSnapshot, "the snapshot was not used")
        try #require(node.raft.lastIndex > node.appliedIndex, "and a log behind it")
        let last = node.raft.lastIndex
        for tick in 1...1_000 where node.appliedIndex <= last {
            let later = Instant(nanoseconds: now.nanoseconds + UInt64(tick) * node.options.tickNanoseconds)
            operations += node.step(.tick, now: later).disk
            while !operations.isEmpty {
                let completions = operations.map { disk.perform($0) }
                operations = node.step(.disk(completions), now: later).disk
            }
        }
        try #require(node.appliedIndex > last, "the member does not lead itself")
        return node.state
    }

    private struct Unopened: Error { var progress: ReplicaRecovery.Progress }
}
