import MVCC
import Testing

@testable import Coordination

@Suite struct PlainWriteTests {
    @Test("the short path for plain writes has the outcomes of the general one")
    func sameOutcomes() {
        var states = [CoordinationState(), CoordinationState()]
        func apply(_ command: Command, to number: Int) -> Outcome? {
            let progress = states[number].apply(
                index: states[number].appliedIndex + 1, term: 1, stamp: 0, payload: command.encode()[...])
            return if case .done(let outcome) = progress { outcome } else { nil }
        }
        // The alarm of one member rejects nothing, but sends every write through the checks.
        _ = apply(.alarm(AlarmChange(Alarm(member: 7, kind: .corrupt), isRaised: true, isOwn: true)), to: 1)
        #expect(states.map(\.alarms.raised.count) == [0, 1])
        let put = PutOperation(key: [1], value: [2], lease: LeaseID(5), returnsPrevious: true)
        let deletion = DeleteRangeOperation(KeyRange(key: [1], end: [9]), returnsPrevious: true)
        let exists = Comparison(KeyRange(key: [1]), .greater, .version(0))
        let writes: [Command] = [
            .put(put), .put(PutOperation(key: [], value: [])),
            .put(PutOperation(key: [3], value: [], ignoresValue: true)),
            .put(PutOperation(key: SystemKeyspace.prefix + [1], value: [])),
            .transaction(Transaction(comparisons: [exists], success: [.deleteRange(deletion)], failure: [.put(put)])),
            .transaction(Transaction(success: [.put(put), .put(put)])), .put(put), .deleteRange(deletion),
        ]
        for command in writes + [.grantLease(LeaseID(5), TimeToLive(seconds: 9))] + writes + [
            .put(put), .revokeLease(LeaseID(5)),
        ] {
            let (short, general) = (apply(command, to: 0), apply(command, to: 1))
            #expect(short != nil && short == general, "\(command)")
        }
        #expect(states[0].revision > Revision(4) && states[0].view.keyCount == 0)
    }
}
