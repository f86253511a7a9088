import EtcdAPI
import GRPC
import HoldfastAPI
import TestKit
import Testing

@testable import ClientCore

@Suite struct CallEndTests {
    private static func end(
        _ error: EtcdError, _ reach: ClientEvent.Reach = .unknown, expectedText outcome: String? = nil,
        hasID: Bool = false
    ) -> CallEnd {
        var trailers = Metadata()
        if let outcome { trailers.append("holdfast-outcome", outcome) }
        let code = StatusCode(rawValue: Int(error.code.rawValue)) ?? .unknown
        return CallEnd(Status(code, error.message), reach, trailers: trailers, hasID: hasID)
    }

    @Test func `etcd may have applied a write for which its store is full`() {
        let meaning = ErrorMeaning(Status(.resourceExhausted, EtcdError.noSpace.message))
        expectTrue(meaning.errorClass == .noSpace && !meaning.isRejection)
    }

    @Test func `the outcome trailer of a write overrides its status code`() {
        expectEqual(Self.end(.timeout, expectedText: "not-applied"), .failed(isPassing: true, .noneApplied))
        expectEqual(Self.end(.noLeader, expectedText: "unknown"), .failed(isPassing: true, .unknown))
        expectEqual(Self.end(.noLeader, expectedText: "perhaps"), .failed(isPassing: true, .unknown))
        expectEqual(Self.end(.noLeader), .declined(.unable))
        expectEqual(Self.end(.leaderChanged), .failed(isPassing: true, .unknown))
        expectEqual(Self.end(.emptyKey), .failed(isPassing: false, .notApplied))
    }

    @Test func `with a request ID unknown covers all attempts, and a rejected one was not applied`() {
        expectEqual(Self.end(.noLeader, expectedText: "unknown", hasID: true), .declined(.unable))
        expectEqual(Self.end(.timeout, expectedText: "unknown", hasID: true), .failed(isPassing: true, .unknown))
    }

    @Test func `a member states the class and the outcome of an attempt, whatever the text`() {
        var trailers = Metadata()
        trailers.append("holdfast-outcome", "unknown")
        trailers.append("holdfast-class", "retry/unable")
        let status = Status(.unavailable, "new words")
        expectEqual(CallEnd(status, .unknown, trailers: trailers, hasID: true), .failed(isPassing: true, .unknown))
        trailers.append("holdfast-attempt", "not-applied")
        expectEqual(CallEnd(status, .unknown, trailers: trailers, hasID: true), .declined(.unable))
    }

    @Test func `of a class with an unknown cause the first word counts`() {
        expectTrue(ErrorClass(text: "wait/new") == .wait && ErrorClass(text: "new") == .giveUp)
        expectEqual(Set(ErrorClass.allCases.map(\.action)), [.retry, .wait, .split, .giveUp])
    }

    @Test(arguments: [
        ("grpc: received message larger than max (9 vs. 8)", ErrorClass.tooLarge, true),
        ("grpc: trying to send message larger than max (9 vs. 8)", .split, false),
        ("holdfast: the quota of user \"a\" allows 5 watchers", .quota, true),
    ])
    func `without trailers the table of fixed texts decides`(text: String, expected: ErrorClass, isRejection: Bool) {
        let error = ErrorMeaning(Status(.resourceExhausted, text))
        expectTrue(error.errorClass == expected && error.isRejection == isRejection)
    }

    @Test func `the reason of a canceled watch is recognised in etcd's forms, and with a cause`() {
        let denied = EtcdError.permissionDenied
        for reason in [denied.rpcText, denied.message, "\(denied.message): a cause"] {
            expectEqual(ErrorMeaning(reason: reason).etcdError, .permissionDenied)
        }
    }

    @Test func `the health of a member is recognised in the texts of its responses`() {
        expectEqual(ErrorMeaning(reason: Failover.unablePrefix + "a cause").declinedHealth, .unable)
        expectEqual(ErrorMeaning(reason: Failover.slowPrefix + "a cause").declinedHealth, .slow)
        expectEqual(ErrorMeaning(reason: Failover.diskFull).errorClass, .diskFull)
    }

    @Test func `what a learner does not do another member may`() {
        expectEqual(Self.end(.notSupportedForLearner), .failed(isPassing: true, .notApplied))
        expectEqual(Self.end(.notLeader), .failed(isPassing: false, .notApplied))
    }

    @Test func `etcd's own codes are corrected by their texts`() {
        let many = Status(.unknown, EtcdError.tooManyRequests.message)
        expectEqual(ErrorMeaning(many).status.code, .resourceExhausted)
        expectEqual(CallEnd(many, .unknown, trailers: Metadata(), hasID: false), .failed(isPassing: true, .notApplied))
        let strange = Status(.unknown, "strange")
        expectTrue(
            ErrorMeaning(strange).status == strange
                && CallEnd(strange, .unknown, trailers: Metadata(), hasID: false) == .failed(isPassing: false, .unknown)
        )
    }

    @Test func `an error of a proxy does not decide the outcome of the request`() {
        for code in [StatusCode.internal, .cancelled, .resourceExhausted, .permissionDenied, .unavailable] {
            let status = Status(code, "stream terminated by RST_STREAM with error code: 2")
            expectEqual(
                CallEnd(status, .unknown, trailers: Metadata(), hasID: false), .failed(isPassing: true, .unknown))
            expectTrue(ErrorMeaning(status).endsOnlyThisStream)
        }
        expectTrue(!ErrorMeaning(Status(.internal, "grpc: error unmarshalling request")).endsOnlyThisStream)
        expectTrue(!ErrorMeaning(Status(.permissionDenied, EtcdError.permissionDenied.message)).endsOnlyThisStream)
    }

    @Test func `a request that no member processed was not applied`() {
        expectEqual(Self.end(.timeout, .notProcessed), .failed(isPassing: true, .notApplied))
    }
}
