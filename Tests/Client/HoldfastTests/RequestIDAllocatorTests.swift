import ClientCore
import EtcdAPI
import HoldfastAPI
import Protobuf
import TestKit
import Testing

@testable import Holdfast
@testable import ClientEngine

@Suite struct RequestIDAllocatorTests {
    private var allocator = RequestIDAllocator()

    private static func write() -> PendingCall {
        PendingCall(.init(number: 1), CallRequest(method: .kvPut, message: [], timeout: .seconds(1), grants: .none)) {
            _ in
        }
    }

    /// Gets this client ID, and returns the request ID of its first write.
    private mutating func open(client: UInt64) throws -> RequestIDAllocator.ID {
        var response = OpenResponse()
        (response.client, response.sequencesKept) = (client, 16)
        let call = Self.write()
        expectEqual(allocator.number(call), .mustOpen)
        _ = allocator.opened(.success(CallResponse(message: response.encoded(), sentAt: 0)))
        _ = allocator.number(call)
        return try #require(call.id)
    }

    @Test mutating func `late news of a removed client ID change nothing of the next one`() throws {
        let old = try open(client: 7)
        allocator.forget(old)
        try expectEqual(open(client: 8).text, "c/8/1")
        allocator.forget(old)
        allocator.settle(old)
        let next = Self.write()
        expectEqual(allocator.number(next), .numbered)
        // It does not acknowledge the first write, which is still under way.
        expectEqual(next.id?.text, "c/8/2")
    }
}
