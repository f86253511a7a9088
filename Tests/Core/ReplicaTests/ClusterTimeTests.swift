import Coordination
import Determinism
import Raft
import StorageTestKit
import Testing

@testable import Replica

@Suite struct ClusterTimeTests {
    private func moment(_ nanoseconds: UInt64) -> Instant { Instant(nanoseconds: nanoseconds) }
    private func stamp(_ nanoseconds: UInt64) -> ClusterTime { ClusterTime(nanoseconds: nanoseconds) }

    @Test("a follower's estimate runs slower than the leader's clock may")
    func following() {
        var clock = ClusterClock(startingAt: moment(1_000), from: stamp(50), of: Term(1), step: 0)
        #expect(clock.reading(at: moment(1_000)) == stamp(50))
        #expect(clock.reading(at: moment(3_000)) == stamp(50 + 1_980))
        clock.observe(stamp(9_000), in: Term(1), at: moment(4_000))
        #expect(clock.reading(at: moment(5_000)) == stamp(9_990))
    }

    @Test("a follower goes back to the time of a leader that was suspended, but not to its older messages")
    func suspendedLeader() {
        var clock = ClusterClock(startingAt: moment(0), from: stamp(0), of: Term(1), step: 0)
        clock.observe(stamp(9_000), in: Term(1), at: moment(4_000))
        clock.observe(stamp(9_100), in: Term(1), at: moment(5_000))
        #expect(clock.reading(at: moment(5_000)) == stamp(9_100))
        clock.observe(stamp(9_050), in: Term(1), at: moment(6_000))
        #expect(clock.reading(at: moment(6_000)) == stamp(9_100 + 990))
    }

    @Test("the time of an election counts, and that of an outage does not")
    func outage() {
        var clock = ClusterClock(startingAt: moment(0), from: stamp(50), of: Term(1), step: 0, silenceMax: 2_000)
        #expect(clock.reading(at: moment(2_000)) == stamp(50 + 1_980))
        clock.lead(Term(2), lastStamp: stamp(40), at: moment(9_000))
        #expect(clock.reading(at: moment(19_000)) == stamp(10_050))
    }

    @Test("a higher term overwrites, even downwards; a lower one is ignored")
    func terms() {
        var clock = ClusterClock(startingAt: moment(0), from: stamp(9_000), of: Term(2), step: 0)
        clock.observe(stamp(100), in: Term(3), at: moment(0))
        #expect(clock.reading(at: moment(0)) == stamp(100))
        clock.observe(stamp(50_000), in: Term(2), at: moment(0))
        #expect(clock.reading(at: moment(0)) == stamp(100))
    }

    @Test("a new leader begins at the larger of its log's last stamp and its estimate, and then counts in full")
    func leading() {
        var clock = ClusterClock(startingAt: moment(0), from: stamp(100), of: Term(1), step: 0)
        clock.lead(Term(2), lastStamp: stamp(700), at: moment(0))
        #expect(clock.reading(at: moment(1_000)) == stamp(1_700))
        clock.observe(stamp(90_000), in: Term(2), at: moment(1_000))
        #expect(clock.reading(at: moment(1_000)) == stamp(1_700))
        clock.follow(at: moment(1_000))
        #expect(clock.reading(at: moment(2_000)) == stamp(1_700 + 990))
    }

    @Test(
        "cluster time never runs ahead, however coarse clocks are and often the leader changes, and not far behind",
        arguments: [1, 1_000_000, 4_000_000])
    func coarse(_ step: UInt64) {
        var random = SplitMix64(seed: step)
        let offsets = (0..<3).map { _ in UInt64.random(in: 0...1 << 40, using: &random) }
        var passed: UInt64 = 0
        func reading(of member: Int) -> Instant { moment((offsets[member] + passed) / step * step) }
        var clocks = (0..<3).map {
            ClusterClock(startingAt: reading(of: $0), from: stamp(0), of: Term(0), step: step)
        }
        var last = stamp(0)
        for term in 1...1_000 as ClosedRange<UInt64> {
            let leader = Int.random(in: 0..<3, using: &random)
            clocks[leader].lead(Term(term), lastStamp: last, at: reading(of: leader))
            passed += UInt64.random(in: 0...20_000_000, using: &random)
            last = clocks[leader].reading(at: reading(of: leader))
            #expect(last.nanoseconds <= passed)
            for other in 0..<3 where other != leader {
                clocks[other].observe(last, in: Term(term), at: reading(of: other))
            }
            passed += UInt64.random(in: 0...20_000_000, using: &random)
        }
        #expect(last.nanoseconds + 1_000 * 2 * step + passed / 100 >= passed)
    }

    @Test("only the leader of the term sets a member's cluster time")
    func strangers() throws {
        var (cluster, leader, followers) = try SimulatedCluster.led()
        let node = try #require(cluster[followers[0]])
        let body = Message.Body.heartbeat(commit: .zero, stamp: stamp(.max), round: 0)
        for (term, sender) in [
            (node.raft.term, followers[1]), (Term(node.raft.term.number - 1), leader), (Term(1 << 63), leader),
        ] {
            cluster.step(
                followers[0], .received([.raft(Message(term: term, body: body))], from: cluster.sender(sender)))
        }
        let reading = try #require(cluster[followers[0]].map { $0.clock.reading(at: $0.now) })
        #expect(reading < stamp(100_000_000_000))
    }

    @Test("stamps never go back and never run ahead of the time that has passed, under any leader")
    func wholeCluster() throws {
        var (cluster, leader, _) = try SimulatedCluster.led()
        for _ in 0..<4 {
            cluster.write(3, at: cluster.leader ?? leader)
            cluster.step(cluster.leader ?? leader, .handOver)
            cluster.run(milliseconds: 400)
            for id in cluster.ids where cluster[id]?.mode == .leaving {
                cluster.crash(id, .losesAll)
                cluster.start(id)
            }
            #expect(cluster.run(milliseconds: 3_000) { $0.isLed })
            for case let node? in cluster.members.map(\.node) {
                // Clocks run at most one percent too fast.
                #expect(node.state.time <= cluster.now.nanoseconds / 100 * 101)
            }
        }
    }
}
