import Bytes
import EtcdAPI
import EtcdFiles
import GRPC
import LinuxSystem
import MVCC
import Protobuf
import Raft
import ServerConfiguration
import TestKit
import Testing
import TimeTestKit

@testable import Coordination
@testable import LocalCluster
@testable import Server
@testable import Services
@testable import OperatorServices

@Suite("Backups, over sockets and into directories", .ownTime(.seconds(600))) struct SnapshotServingTests {
    private static let timeLimit = Duration.testTimeout

    private func fill(_ client: UnaryClient, keys: Int, bytes: Int) throws {
        for key in 0..<keys {
            let put = PutRequest(key: Array("key\(key)".utf8), value: [UInt8](repeating: 7, count: bytes))
            _ = try client.put(put, timeout: Self.timeLimit)
        }
    }

    private func state(of file: [UInt8]) throws -> BackupFile { try BackupFile(FileContents(file)) }

    @Test("a backup comes in pieces of 32 KiB with what remains, and ends in its hash")
    func pieces() throws {
        try ServedMember.with { member in
            let client = UnaryClient(address: member.address)
            try fill(client, keys: 40, bytes: 10_000)
            var caller = try Caller(member.address)
            let call = try caller.begin(.snapshot, SnapshotRequest())
            let response = try caller.end(of: call)
            expectEqual(response.status?.code, .ok)
            let parts = try response.messages.map { try SnapshotResponse(decoding: $0, limits: .response) }
            #expect(parts.count > 10)
            expectTrue(parts.dropLast(2).allSatisfy { $0.blob.count == 32 << 10 })
            expectTrue(parts.allSatisfy { $0.header == nil && !$0.version.isEmpty })
            let file = parts.flatMap(\.blob)
            expectEqual(file.count % 512, 32)
            expectEqual(parts.last?.blob, SHA256.of(Array(file.dropLast(32))).bytes)
            var sent = 0
            for part in parts.dropLast() {
                sent += part.blob.count
                expectEqual(part.remainingBytes, UInt64(file.count - 32 - sent))
            }
            expectEqual(parts.last?.remainingBytes, 0)
            try expectEqual(state(of: file).state.view.keyCount, 40)
        }
    }

    @Test("a client that does not read blocks nothing, and gets the state from the start of its backup")
    func slowClient() throws {
        try ServedMember.with { member in
            let client = UnaryClient(address: member.address)
            try fill(client, keys: 60, bytes: 100_000)
            var caller = try Caller(member.address)
            let call = try caller.begin(.snapshot, SnapshotRequest())
            var messages = try caller.messages(of: call, atLeast: 1)
            caller.pause(call)
            // The member continues to serve other clients, and their writes are not in the backup.
            try fill(client, keys: 80, bytes: 10)
            let isOver = caller.hasResponse(to: call)
            expectTrue(!isOver)
            caller.resume(call)
            messages += try caller.end(of: call).messages
            let parts = try messages.map { try SnapshotResponse(decoding: $0, limits: .response) }
            try expectEqual(state(of: parts.flatMap(\.blob)).state.view.keyCount, 60)
        }
    }

    @Test("only a few backups are sent at a time; one more is rejected with the limit, until one has ended")
    func limit() throws {
        try ServedMember.with { member in
            try fill(UnaryClient(address: member.address), keys: 20, bytes: 100_000)
            var caller = try Caller(member.address)
            var calls: [CallID] = []
            for _ in 0..<MaintenanceService.backupsMax {
                let call = try caller.begin(.snapshot, SnapshotRequest())
                _ = try caller.messages(of: call, atLeast: 1)
                caller.pause(call)
                calls.append(call)
            }
            var other = try Caller(member.address)
            let rejected = try other.end(of: try other.begin(.snapshot, SnapshotRequest()))
            expectEqual(rejected.status?.code, .resourceExhausted)
            expectEqual(rejected.status?.message.contains("\(MaintenanceService.backupsMax)"), true)
            for call in calls { caller.resume(call) }
            for call in calls {
                let response = try caller.end(of: call)
                expectEqual(response.status?.code, .ok)
            }
            let granted = try other.end(of: try other.begin(.snapshot, SnapshotRequest()))
            expectEqual(granted.status?.code, .ok)
        }
    }

    @Test("a member starts from a restored directory as one of a new cluster, with its keys and above its revision")
    func restoring() throws {
        try ServedMember.withDirectory { directory in
            _ = try Directory.create(directory)
            let file = "\(directory)/backup"
            var revision: Int64 = 0
            try ServedMember.with { member in
                let client = UnaryClient(address: member.address)
                try fill(client, keys: 10, bytes: 1_000)
                let lease: LeaseGrantResponse = try client.call(
                    .leaseGrant, LeaseGrantRequest(ttl: 600, id: 77), timeout: Self.timeLimit)
                var put = PutRequest(key: Array("leased".utf8), value: [1])
                put.lease = lease.id
                revision = try client.put(put, timeout: Self.timeLimit).header?.revision ?? 0
                var caller = try Caller(member.address)
                let pieces = try caller.end(of: try caller.begin(.snapshot, SnapshotRequest())).messages
                let bytes = try pieces.flatMap { try SnapshotResponse(decoding: $0, limits: .response).blob }
                try File.open(file, .create).write(bytes, at: 0)
            }
            let settings = ServedMember.settings("\(directory)/new", token: "another")
            let id = try #require(settings.memberID)
            func restore() throws {
                try RestoreTarget.reserving(settings.dataDirectory) {
                    _ = try StoredBackup(file).restore(
                        .newHistory(raisedBy: 0, keepsLeases: false), as: id, in: $0, settings)
                }
            }
            try restore()
            // The restored member can be stopped and started like any other.
            for _ in 0..<2 {
                let member = try ServedMember(in: settings.dataDirectory, token: "another")
                let client = UnaryClient(address: member.address)
                let response = try client.range(
                    RangeRequest(key: Array("key".utf8), rangeEnd: Array("kez".utf8)), timeout: Self.timeLimit)
                expectEqual(response.count, 10)
                #expect((response.header?.revision ?? 0) >= revision + 1 << 40)
                #expect(response.header?.clusterID != settings.initialCluster.clusterID)
                let leased = try client.range(RangeRequest(key: Array("leased".utf8)), timeout: Self.timeLimit)
                expectEqual(leased.count, 0)
                let incarnation: LeaseTimeToLiveResponse = try client.call(
                    .leaseTimeToLive, LeaseTimeToLiveRequest(id: 77), timeout: Self.timeLimit)
                expectEqual(incarnation.ttl, -1)
                _ = try client.put(PutRequest(key: [1], value: [1]), timeout: Self.timeLimit)
                try member.stop()
            }
            #expect(throws: SnapshotError.self) { try restore() }
            try expectEqual(Directory.open(directory).items().map(\.name), ["backup", "new"])
        }
    }
}
