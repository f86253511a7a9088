import Coordination
import EtcdAPI
import GRPC
import HoldfastAPI
import Protobuf
import Raft
import Replica
import TestKit
import Testing

@testable import ServiceCore
@testable import Services

/// Calls that wait for locks, elections, items and messages, when the member is left behind or they are cancelled.
@Suite struct WaitingCallsTests {
    private let member: MemberInMemory
    private var calls: [RecordedCall] = []

    init() throws {
        member = try MemberInMemory()
        try send(.leaseGrant, #"{"ID":1,"TTL":600}"#)
        try send(.leaseGrant, #"{"ID":2,"TTL":600}"#)
        try send(.topicsConfigure, #"{"topic":"news"}"#)
        try send(.locksTake, #"{"names":["job"],"lease":1}"#)
        try send(.lock, #"{"name":"ZA==","lease":1}"#)
        try send(.electionCampaign, #"{"name":"ZQ==","lease":1}"#)
        let second = try send(.locksTake, #"{"names":["job"],"lease":2}"#)
        let token = try TakeResponse(decoding: try #require(second.responses.first)).token
        calls = [
            try send(.locksWait, #"{"name":"job","token":\#(token)}"#),
            try send(.lock, #"{"name":"ZA==","lease":2}"#),
            try send(.electionCampaign, #"{"name":"ZQ==","lease":2}"#),
            try send(.electionObserve, #"{"name":"ZQ=="}"#),
            try send(.queuesWait, #"{"queue":"cQ=="}"#),
            try send(.topicsSubscribe, #"{"topics":[{"topic":"news"}]}"#),
        ]
        try #require(calls.allSatisfy { $0.status == nil })
    }

    @discardableResult
    private func send(_ method: AnyMethod, _ json: String) throws -> RecordedCall {
        try SampleRequests.send(method, json, to: member)
    }

    private func expectNoWaits() {
        member.settle()
        expectEqual(member.host.lastingCallCount, 0)
        expectEqual(WaitKind.allCases.map { member.host.waiting.share(of: $0).total }.max(), 0)
    }

    private func fallBehind() {
        member.host.condition.update(
            isMigrating: false, isBelowFloor: false, isLeftBehind: true, alarms: member.host.node.state.alarms,
            of: member.host.id)
        member.host.endTurn()
    }

    @Test func `a member that is left behind ends every wait`() {
        fallBehind()
        expectEqual(calls.map(\.status), calls.map { _ in .unavailable })
        expectNoWaits()
    }

    @Test func `a member that is left behind leaves the places to calls at other members`() {
        let revision = member.host.node.state.revision
        fallBehind()
        member.settle()
        expectEqual(member.host.node.state.revision, revision)
        expectEqual(calls[1].error?.outcome, .unknown)
    }

    @Test func `a member that is left behind begins no wait`() throws {
        fallBehind()
        let call = try member.request(.lock, LockRequest(name: Array("d".utf8), lease: 2))
        expectEqual(call.status, .unavailable)
        expectEqual(call.error?.outcome, .notApplied)
    }

    @Test func `a cancelled wait leaves nothing`() {
        for call in calls { member.host.cancelled(call.call) }
        expectNoWaits()
        expectTrue(calls.allSatisfy { $0.status == nil })
    }
}
