import ClientCore
import Coordination
import EtcdAPI
import GRPC
import HoldfastAPI
import MVCC
import Protobuf
import Replica
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct CursorTests {
    private func preparedMember() throws -> MemberInMemory {
        let member = try MemberInMemory()
        try member.apply(.timeOfDay(TimeOfDay(epoch: 1 << 60, random: 9)))
        try SampleRequests.prepare(member)
        return member
    }

    private func field(_ text: String) -> CallCursors.Field {
        Array(text.utf8).withUnsafeBytes { CallCursors.Field($0) }
    }

    @Test func `each response with a header has the cursor of its revision`() throws {
        let prepared = try preparedMember()
        var checked = 0
        for method in AnyMethod.all where !ServiceTable.methodsWithoutHeader.contains(method) {
            let member = try MemberInMemory(copying: prepared)
            let call = try SampleRequests.send(method, to: member) { $0.cursors.reader = .wanted }
            // That of Defragment is empty, as in etcd.
            for response in call.responses where !response.isEmpty {
                let start = try #require(ResponseStart(response), "\(method)")
                let state = member.host.node.state
                let revision = start.header.revision > 0 ? Revision(start.header.revision) : state.revision
                expectEqual(start.cursor, state.history.cursor(at: revision)?.text, "\(method)")
                checked += 1
            }
        }
        #expect(checked > 70)
    }

    @Test(arguments: [ErrorClass.otherHistory, .otherCluster])
    func `every method rejects the cursor of another cluster, and changes nothing`(errorClass: ErrorClass) throws {
        let member = try preparedMember()
        let before = member.host.node.appliedIndex
        let foreign = field("abc-1-1")
        for method in AnyMethod.all {
            let call = try SampleRequests.send(method, to: member) {
                $0.cursors = errorClass == .otherCluster ? CallCursors(client: foreign) : CallCursors(reader: foreign)
            }
            expectTrue(call.error?.errorClass == errorClass && call.error?.outcome == .notApplied, "\(method)")
        }
        expectEqual(member.host.node.appliedIndex, before)
    }

    @Test func `a client gets a cursor only until it sends one`() throws {
        let member = try preparedMember()
        func cursor(after sent: String) throws -> String? {
            let call = try SampleRequests.send(.kvRange, to: member) { $0.cursors.client = field(sent) }
            return try #require(call.responses.first.flatMap { ResponseStart($0) }).cursor
        }
        let first = try #require(try cursor(after: "none"))
        try expectNil(cursor(after: first))
        // From a member of this cluster that has no cursors.
        try expectEqual(cursor(after: "0-7-1"), first)
    }

    @Test(arguments: ["", "1-2", "1-2-3;", "1-2-3;or-moved", "none;or-restored", "1-2-3,1-2-3", "123456789-2-3"])
    func `a malformed cursor is rejected`(text: String) throws {
        let call = try SampleRequests.send(.kvPut, to: try preparedMember()) { $0.cursors.reader = field(text) }
        expectEqual(call.status, .invalidArgument)
    }
}
