import EtcdAPI
import Foundation
import GRPC
import LinuxSystem
import Protobuf
import ServerConfiguration
import Testing
import TimeTestKit

@testable import Server

/// Leases on one member with real sockets. The responses in all cases are compared with etcd elsewhere.
@Suite("Leases of one member, over its sockets", .ownThread, .ownTime(.seconds(600))) struct LeaseServingTests {
    private func grant(
        _ lease: Int64, seconds: Int64, _ caller: inout Caller, metadata: Metadata = Metadata()
    ) throws -> LeaseGrantResponse {
        let request = LeaseGrantRequest(ttl: seconds, id: lease)
        let call = try caller.begin(.leaseGrant, request, metadata: metadata)
        let message = try #require(try caller.messages(of: call, atLeast: 1).first)
        #expect(try caller.end(of: call).status?.code == .ok)
        return try LeaseGrantResponse(decoding: message)
    }

    private func keepAlives(_ call: CallID, _ count: Int, _ caller: inout Caller) throws -> [LeaseKeepAliveResponse] {
        try caller.messages(of: call, atLeast: count).map { try LeaseKeepAliveResponse(decoding: $0) }
    }

    @Test(
        "keepalives of many leases on one stream all get responses in order, and the stream ends when its client ends it"
    )
    func manyOnOneStream() throws {
        try ServedMember.with { member in
            var caller = try Caller(member.address)
            for lease in 1...200 as ClosedRange<Int64> { _ = try grant(lease, seconds: 3_600, &caller) }
            let call = try caller.open(.leaseKeepAlive)
            let requested = (0..<1_000).map { Int64($0 % 250 + 1) }
            for lease in requested { try caller.emit(LeaseKeepAliveRequest(id: lease), on: call) }
            var received: [LeaseKeepAliveResponse] = []
            while received.count < requested.count { received += try keepAlives(call, 1, &caller) }
            #expect(received.map(\.id) == requested)
            #expect(received.allSatisfy { $0.ttl == ($0.id <= 200 ? 3_600 : 0) })
            try caller.finishSending(on: call)
            #expect(try caller.end(of: call).status?.code == .ok)
        }
    }

    @Test("a lease that is not renewed expires with its keys, and one that is renewed does not")
    func ends() throws {
        try ServedMember.with { member in
            var caller = try Caller(member.address)
            var metadata = Metadata()
            metadata.append("holdfast-lease-ttl-milliseconds", "399500")
            #expect(try grant(1, seconds: 3_600, &caller, metadata: metadata).ttl == 400)
            _ = try grant(2, seconds: 3_600, &caller, metadata: metadata)
            for (key, lease) in [(1, 1), (2, 2)] as [(UInt8, Int64)] {
                let put = try caller.begin(.kvPut, PutRequest(key: [key], value: [1], lease: lease))
                #expect(try caller.end(of: put).status?.code == .ok)
            }
            let call = try caller.open(.leaseKeepAlive)
            for _ in 0..<15 {
                try caller.emit(LeaseKeepAliveRequest(id: 2), on: call)
                #expect(try keepAlives(call, 1, &caller).first?.ttl == 400)
                try member.advance(by: .seconds(100))
            }
            let range = try caller.begin(.kvRange, RangeRequest(key: [0], rangeEnd: [0]))
            let response = try #require(try caller.messages(of: range, atLeast: 1).first)
            #expect(try RangeResponse(decoding: response).kvs.map(\.key) == [[2]])
        }
    }

    @Test("a lease of less than a second expires by the machine's clock")
    func shortLease() throws {
        try ServedMember.with(adjusting: { $0.leaseMinMilliseconds = 100 }) { member in
            var caller = try Caller(member.address)
            var metadata = Metadata()
            metadata.append("holdfast-lease-ttl-milliseconds", "400")
            #expect(try grant(1, seconds: 3_600, &caller, metadata: metadata).ttl == 1)
            let hasExpired = try waitUntil {
                let call = try caller.begin(.leaseLeases, LeaseLeasesRequest())
                return try LeaseLeasesResponse(decoding: caller.end(of: call).messages[0]).leases.isEmpty
            }
            #expect(hasExpired)
        }
    }

    @Test("a client that sends keepalives without reading is paused, and gets all responses once it reads")
    func deaf() throws {
        try ServedMember.with { member in
            var caller = try Caller(member.address)
            _ = try grant(1, seconds: 3_600, &caller)
            let call = try caller.open(.leaseKeepAlive)
            try caller.emit(LeaseKeepAliveRequest(id: 1), on: call)
            #expect(try keepAlives(call, 1, &caller).count == 1)
            caller.pause(call)
            // Their responses exceed the limit for pending data of a stream.
            let count = 40_000
            for _ in 0..<count { try caller.emit(LeaseKeepAliveRequest(id: 1), on: call) }
            _ = try grant(3, seconds: 3_600, &caller)
            caller.resume(call)
            var responded = 0
            while responded < count { responded += try caller.messages(of: call, atLeast: 1).count }
            let hasEnded = caller.hasResponse(to: call)
            #expect(responded == count && !hasEnded)
        }
    }

    @Test("a read that names a revision waits for it, and not for ever")
    func minRevision() throws {
        try ServedMember.with { member in
            var caller = try Caller(member.address)
            var writer = try Caller(member.address)
            func read(_ revision: Int64, serializable: Bool) throws -> CallID {
                var metadata = Metadata()
                metadata.append("holdfast-min-revision", "\(revision)")
                return try caller.begin(
                    .kvRange, RangeRequest(key: [1], serializable: serializable), metadata: metadata,
                    timeoutNanoseconds: revision > 100 ? 1_200_000_000 : nil)
            }
            let calls = try [read(2, serializable: true), read(3, serializable: false), read(1, serializable: true)]
            let late = try read(1_000, serializable: true)
            #expect(try caller.messages(of: calls[2], atLeast: 1).count == 1)
            #expect(!caller.hasResponse(to: calls[0]) && !caller.hasResponse(to: calls[1]))
            for value in [7, 8] as [UInt8] {
                let put = try writer.begin(.kvPut, PutRequest(key: [1], value: [value]))
                #expect(try writer.end(of: put).status?.code == .ok)
            }
            for (call, least) in [(calls[0], 2), (calls[1], 3)] as [(CallID, Int64)] {
                let message = try #require(try caller.messages(of: call, atLeast: 1).first)
                let response = try RangeResponse(decoding: message)
                #expect((response.header?.revision ?? 0) >= least && response.kvs.count == 1)
            }
            let status = try caller.end(of: late).status?.code
            #expect(status == .unavailable || status == .deadlineExceeded)
        }
    }
}
