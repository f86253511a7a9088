import Coordination
import Raft
import Testing

@testable import Replica

@Suite struct SnapshotPieceTests {
    @Test("pieces are small while little is written, and otherwise four times the growth of the log, up to a limit")
    func sizes() {
        var work = SnapshotWork(latest: nil, bytes: 0)
        work.began(.bootstrap(Configuration(voters: [MemberID(1)])), StateSnapshotEncoder(CoordinationState()))
        let sizes = [100, 10_000, 0, 100_000].map { logged in
            let payload = [UInt8](repeating: 0, count: logged)
            work.applied(
                Entry(index: LogIndex(1), term: Term(1), stamp: .zero, kind: .command, payload: payload), commands: 1)
            return work.takePieceBytes(atMost: 200_000)
        }
        #expect(sizes == [16_384, 40_000, 16_384, 200_000])
    }
}
