import EtcdAPI
import MVCC
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct EncodedChangesTests {
    private func change(_ key: UInt8, at revision: Int64) -> Change {
        let current = MVCC.KeyValue(
            key: [key], value: [9], created: Revision(2), modified: Revision(revision), version: 2)
        let previous = MVCC.KeyValue(key: [key], value: [8], created: Revision(2), modified: Revision(2), version: 1)
        return Change(kind: .put, current: current, previous: previous)
    }

    @Test("each event has its own encoding, with the previous value only on request")
    func events() {
        var encoded = EncodedChanges()
        // Two lists of the same revision and length, one from each keyspace.
        for changes in [[change(1, at: 5), change(2, at: 5)], [change(3, at: 5), change(4, at: 5)]] {
            for _ in 0..<2 {
                encoded.begin(changes)
                for (place, change) in changes.enumerated() {
                    for wantsPrevious in [false, true] {
                        let event = encoded.event(place, withPrevious: wantsPrevious)
                        expectEqual(event, EncodedChanges.encode(change, withPrevious: wantsPrevious))
                    }
                }
            }
        }
        let (bare, full) = (encoded.event(0, withPrevious: false), encoded.event(0, withPrevious: true))
        #expect(bare != full)
    }
    @Test("a thousand watchers cost one encoding of each change, and one more when some want what was before")
    func encodings() {
        var encoded = EncodedChanges()
        let changes = [change(1, at: 5), change(2, at: 5), change(3, at: 5)]
        for watcher in 0..<1_000 {
            encoded.begin(changes)
            let places = watcher % 2 == 0 ? [0, 2] : [1]
            let events = encoded.events(at: places, withPrevious: watcher % 5 == 0)
            expectEqual(events, places.flatMap { EncodedChanges.encode(changes[$0], withPrevious: watcher % 5 == 0) })
        }
        expectEqual(encoded.encodings, 6)
    }

    @Test("pieces are as long as they may be, and an event that is longer has one of its own")
    func pieces() {
        let events: [[UInt8]] = [[1, 1], [2], [3, 3, 3, 3], [4]]
        expectEqual(EncodedChanges.join(events, bytesMax: 3), [[1, 1, 2], [3, 3, 3, 3], [4]])
        expectEqual(EncodedChanges.join(events, bytesMax: .max), [[1, 1, 2, 3, 3, 3, 3, 4]])
    }
}
