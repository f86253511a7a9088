import Coordination
import Determinism
import GRPC
import HoldfastAPI
import JSON
import Raft
import Testing

@testable import Server

@Suite struct OverviewTests {
    private func overview(
        leader: String? = "m1", alarms: [Alarm] = [], _ change: (inout [ClusterHealth.Member]) -> Void = { _ in }
    ) -> ClusterOverview {
        var members = (1...3).map { number in
            var member = MemberOverview()
            (member.id, member.name, member.version, member.report) = (
                UInt64(number), "m\(number)", "1.0", MemberReport()
            )
            return ClusterHealth.Member(overview: member, isVoter: true, isReachable: true)
        }
        change(&members)
        var overview = ClusterOverview()
        ClusterHealth(observer: "m1", members: members, leader: leader, alarms: alarms).describe(in: &overview)
        return overview
    }

    @Test func `the summary names the worst finding's severity, and each finding its member`() {
        #expect(overview().summary == "Healthy: 3 of 3 members run, and m1 leads." && overview().findings.isEmpty)
        let warned = overview {
            $0[1].overview.entriesBehind = 5_000
            $0[1].overview.version = "1.1"
            $0[0].overview.report?.storeBytes = 850
            $0[0].overview.report?.quotaBytes = 1_000
            $0[2].isReachable = false
        }
        #expect(warned.summary == "Working, but needs care: 2 of 3 members run, and m1 leads.")
        #expect(
            warned.findings.map { $0.text.prefix(24) } == [
                "the store of m1 is 85 % ", "m2 is 5000 log entries b", "m1 cannot reach m3. Star",
                "the members run differen",
            ])
        let alarmed = overview(alarms: [Alarm(member: 2, kind: .noSpace)]) { $0[0].isReachable = false }
        #expect(alarmed.severity == .critical && alarmed.findings[0].text == Advice.noSpace(of: "m2"))
        #expect(overview(leader: nil).findings[0].text.hasPrefix("an election"))
        #expect(
            overview(leader: nil) { for lost in [1, 2] { $0[lost].isReachable = false } }.findings[0].text.hasPrefix(
                "no quorum"))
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
        #expect(observer.traffic.map(\.requests) == [200, 100, 0] && observer.traffic[0].failures == 2)
        #expect(
            (512...1_024).contains(observer.traffic[0].p50Microseconds)
                && (32_768...65_536).contains(observer.traffic[0].p99Microseconds))
        for second: UInt64 in 7...1_000 {
            observer.advance(to: Instant(nanoseconds: second * 1_000_000_000), unixSeconds: second)
        }
        #expect(observer.traffic.count == ClusterObserver.samplesMax)
    }

    @Test func `a page gets only the rows that have changed`() {
        func pieces(_ rows: [Int]) -> ResponsePieces {
            ResponsePieces(Array("[\(rows.map { "{\($0)}" }.joined(separator: ","))]".utf8))
        }
        let edits = pieces([1, 2, 9, 4, 5, 6]).edits(from: pieces([1, 2, 3, 4, 5]))
        #expect(String(decoding: edits.encoded, as: UTF8.self) == #"[[0,2],",{9}",[3,2],",{6}",[5,1]]"#)
    }

    @Test func `a member's URL cannot add anything to the content security policy`() {
        let urls = ["https://a.example:2379", "http://[::1]:1", "http://a; script-src *:2", "unix:///a", "http://a"]
        #expect(
            urls.compactMap { PageRoute.imageSource($0, hidesHost: false) }
                == ["https://a.example:2379/ui/icon.svg", "http://*:1/ui/icon.svg", "http://*:2/ui/icon.svg"])
    }
}
