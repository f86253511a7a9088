import Holdfast
import HoldfastAPI
import Testing

@testable import ClientCommands

/// The diagnosis that follows from the members' states.
@Suite struct DiagnosisTests {
    /// Three healthy members; the first is the leader.
    private func visits(_ change: (inout [MemberStatus?]) -> Void = { _ in }) -> [ClusterDiagnosis.Visit] {
        var statuses: [MemberStatus?] = (UInt64(1)...3).map { number in
            var status = MemberStatus(id: MemberID(number))
            (status.leader, status.version) = (MemberID(1), "1.0")
            (status.committedIndex, status.appliedIndex) = (9_000, 8_990)
            (status.storeBytes, status.storeBytesMax) = (79_000, 100_000)
            return status
        }
        change(&statuses)
        return statuses.enumerated().map { position, status in
            var member = Member(id: MemberID(UInt64(position) + 1))
            member.name = "m\(position + 1)"
            let silence = HoldfastError(.unavailable, .notApplied, "connection refused")
            return .init(member: member, result: status.map { .success($0) } ?? .failure(silence))
        }
    }

    private func findings(_ visits: [ClusterDiagnosis.Visit], _ alarms: [Alarm] = []) -> [String] {
        ClusterDiagnosis(visits, alarms: alarms).findings.map { "\($0.severity.name): \($0.text)" }
    }

    @Test func `a cluster that is well has no findings`() {
        #expect(findings(visits()) == [])
        #expect(ClusterDiagnosis(visits(), alarms: []).severity == .none)
    }

    @Test func `a member that was added and never started counts for the quorum only in etcd`() {
        let all = visits { $0[2] = nil } + [.init(member: Member(id: MemberID(4)), result: nil)]
        var report = MemberOverview()
        (report.id, report.role) = (4, "not started")
        #expect(ClusterDiagnosis(all, alarms: [], reports: [report]).severity == .warning)
        #expect(findings(all)[0].hasPrefix("critical: no quorum: 2 of 4 voters"))
    }

    @Test func `a member that is silent is a warning, and two of three are the end`() {
        #expect(findings(visits { $0[2] = nil }) == ["warning: m3 does not respond: connection refused"])
        let found = findings(visits { ($0[0], $0[2]) = (nil, nil) })
        #expect(found.count == 3 && found[0].hasPrefix("critical: no quorum: 1 of 3 voters responds, 2 are required"))
    }

    @Test func `a cluster without a leader differs from a member that does not know the leader`() {
        let nobody = findings(visits { for member in 0..<3 { $0[member]?.leader = nil } })
        #expect(nobody.count == 1 && nobody[0].hasPrefix("critical: no leader"))
        #expect(
            findings(visits { $0[1]?.leader = nil }) == [
                "warning: m2 has no leader: no message of the leader reaches it"
            ])
    }

    @Test func `lag, a full store, other versions and problems are reported with the member's name`() {
        #expect(
            findings(visits { $0[1]?.appliedIndex = 7_000 })
                == ["warning: m2 is behind: it has applied 7000 of 9000 log entries"])
        #expect(
            findings(visits { $0[2]?.storeBytes = 80_000 })
                == [
                    "warning: the store of m3 is 80 % full: 80.0 kB of 100 kB. Writes fail at 100 %. Delete what fills it, or raise --quota-backend-bytes."
                ])
        #expect(
            findings(visits { $0[2]?.version = "1.1" })
                == ["warning: the members run different releases: m1, m2 run 1.0; m3 runs 1.1"])
        #expect(findings(visits { $0[0]?.errors = ["too hot"] }) == ["warning: m1 reports: too hot"])
    }

    @Test func `a member that does not apply what was committed is named, however few entries it lacks`() {
        var stuck = visits { $0[1]?.appliedIndex = 8_999 }
        stuck[1].missedIndex = 9_000
        let found = findings(stuck)
        #expect(found.count == 1)
        #expect(found[0].hasPrefix("warning: m2 does not catch up: it has applied 8999 of 9000 log entries"))
    }

    @Test func `alarms come first, and say what to do`() {
        let found = findings(
            visits { $0[2] = nil }, [Alarm(.noSpace, of: MemberID(2)), Alarm(.corrupt, of: MemberID(1))])
        #expect(
            found.count == 3 && found[0].hasPrefix("critical: NOSPACE alarm: the store of m2 has reached its quota"))
        #expect(found[1].hasPrefix("critical: CORRUPT alarm: the data of m1 differs"))
        // Member 0 stands for all members: no version of the data has a majority, and replacing a member would lose it.
        let all = findings(visits(), [Alarm(.corrupt, of: MemberID(0))])
        #expect(all.count == 1 && all[0].contains("keep every data directory and restore a backup"))
    }
}
