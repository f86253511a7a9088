import Determinism
import GRPC
import HoldfastAPI
import JSON
import Raft
import TestKit
import Testing

@testable import Server

@Suite struct OverviewTests {
    @Test func `a roll call counts only reports that were made after it began`() {
        let call = RollCall(continuing: [], at: MemberID(1), now: Instant(nanoseconds: 100))
        func counts(echo: UInt64, unheard: [UInt64] = [], arrival: UInt64) -> Bool {
            var report = MemberReport()
            report.echo = echo
            report.unheard = unheard
            return call.counts(report, arrivedAt: Instant(nanoseconds: arrival))
        }
        expectTrue(counts(echo: 100, arrival: 101))
        expectTrue(!counts(echo: 99, arrival: 101), "it was under way")
        expectTrue(counts(echo: 0, unheard: [1], arrival: 101), "the request cannot arrive")
        expectTrue(!counts(echo: 0, unheard: [1], arrival: 99), "it arrived too early")
    }

    @Test func `a roll call continues only at the member that began it`() {
        var call = RollCall(continuing: [], at: MemberID(.max), now: Instant(nanoseconds: 100))
        call.requiredIndex = 9
        let later = Instant(nanoseconds: 200)
        expectEqual(RollCall(continuing: call.encoded, at: MemberID(.max), now: later), call)
        for encoded in [call.encoded, [0xFF], Array("2 201 9".utf8), Array("2 -1 9".utf8)] {
            let new = RollCall(continuing: encoded, at: MemberID(2), now: later)
            expectTrue(new.began == later && new.requiredIndex == 0)
        }
    }

    @Test func `traffic is the sum of the members' reports, until these are outdated`() {
        var counts = TrafficCounts()
        for _ in 0..<98 { counts.count(.ok, after: 700_000) }
        for code in [StatusCode.unavailable, .notFound] { counts.count(code, after: 40_000_000) }
        var (report, observer) = (MemberReport(), ClusterObserver())
        (report.durations, report.failures) = (counts.durations, counts.failures)
        for member: UInt64 in [1, 2] { observer.take(report, from: MemberID(member), at: Instant(nanoseconds: 0)) }
        for second: UInt64 in 1...6 {
            observer.advance(to: Instant(nanoseconds: second * 1_000_000_000), unixSeconds: second)
        }
        expectTrue(observer.traffic.map(\.requests) == [200, 100, 0] && observer.traffic[0].failures == 2)
        expectTrue(
            (512...1_024).contains(observer.traffic[0].p50Microseconds)
                && (32_768...65_536).contains(observer.traffic[0].p99Microseconds))
        for second: UInt64 in 7...1_000 {
            observer.advance(to: Instant(nanoseconds: second * 1_000_000_000), unixSeconds: second)
        }
        expectEqual(observer.traffic.count, ClusterObserver.samplesMax)
    }

    @Test func `a page gets only the rows that have changed`() {
        func pieces(_ rows: [Int]) -> ResponsePieces {
            ResponsePieces(Array("[\(rows.map { "{\($0)}" }.joined(separator: ","))]".utf8))
        }
        let edits = pieces([1, 2, 9, 4, 5, 6]).edits(from: pieces([1, 2, 3, 4, 5]))
        expectEqual(String(decoding: edits.encoded, as: UTF8.self), #"[[0,2],",{9}",[3,2],",{6}",[5,1]]"#)
    }

    @Test func `a member's URL cannot add anything to the content security policy`() {
        let urls = ["https://a.example:2379", "http://[::1]:1", "http://a; script-src *:2", "unix:///a", "http://a"]
        expectEqual(
            urls.compactMap { PageRoute.imageSource($0, hidesHost: false) },
            ["https://a.example:2379/ui/icon.svg", "http://*:1/ui/icon.svg", "http://*:2/ui/icon.svg"])
    }
}
