import Coordination
import MVCC
import Testing

@testable import Services

/// Searches for the predecessor of each waiter, and the number of keys that they read.
@Suite struct QueueSearchesTests {
    private struct Scene {
        var store = VersionedStore()
        let queue = EtcdLockQueue(Array("a".utf8))
        var searches = QueueSearches<Int>()

        /// Adds a waiter and searches for its predecessor. The order of keys differs from the order of arrival.
        mutating func enter(_ number: Int) {
            let key = queue.key(of: LeaseID(Int64(number &* 7919 % 100_003)))
            _ = store.apply(.put(PutOperation(key: key, value: [1])), leaseExists: { _ in true })
            searches.ask(.before(queue), created: store.revision, by: number)
        }

        /// Returns the create revision of the key found for each waiter; zero for none.
        mutating func results(keysMax: Int, sliceMax: Int, responsesMax: Int = .max) throws -> [Int: Revision] {
            var results: [Int: Revision] = [:]
            while !searches.isEmpty {
                let some = searches.advance(
                    on: store.view, keysMax: keysMax, sliceMax: sliceMax, responsesMax: responsesMax)
                #expect(some.count <= responsesMax)
                for result in some {
                    let created = try result.found.get()?.created ?? .zero
                    #expect(results.updateValue(created, forKey: result.requester) == nil)
                }
            }
            return results
        }
    }

    @Test("the oldest key is found wherever a slice ends", arguments: 1...6)
    func oldest(_ sliceMax: Int) throws {
        var scene = Scene()
        for number in 1...4 { scene.enter(number) }
        scene.searches.ask(.oldest(scene.queue), created: .zero, by: 0)
        #expect(try scene.results(keysMax: sliceMax, sliceMax: sliceMax)[0] == Revision(2))
    }

    @Test("thousands that begin to wait in one turn are served by one scan of the queue")
    func oneReading() throws {
        var scene = Scene()
        for number in 1...3_000 { scene.enter(number) }
        let responses = try scene.results(keysMax: 4_096, sliceMax: 500, responsesMax: 256)
        #expect(responses.count == 3_000)
        // The first write in a store has revision 2.
        #expect(responses[1] == .zero && (2...3_000).allSatisfy { responses[$0] == Revision(Int64($0)) })
        #expect((3_000...3_100).contains(scene.searches.keysRead))
    }

    @Test("a waiter that arrives during a scan is served by the next scan, which includes its key")
    func joining() throws {
        var scene = Scene()
        for number in 1...10 { scene.enter(number) }
        #expect(scene.searches.advance(on: scene.store.view, keysMax: 4, sliceMax: 4, responsesMax: 9).isEmpty)
        for number in 11...20 { scene.enter(number) }
        let responses = try scene.results(keysMax: 4, sliceMax: 4)
        #expect((2...20).allSatisfy { responses[$0] == Revision(Int64($0)) })
    }

    @Test("queues are read by turns, and the oldest key comes with its value")
    func byTurns() throws {
        var scene = Scene()
        for number in 1...100 { scene.enter(number) }
        let other = EtcdLockQueue(Array("b".utf8))
        scene.searches.ask(.oldest(other), by: -1)
        scene.searches.ask(.oldest(scene.queue), by: -2)
        let first = scene.searches.advance(on: scene.store.view, keysMax: 150, sliceMax: 50, responsesMax: 9)
        #expect(first.map(\.requester) == [-1])
        #expect(try first[0].found.get() == nil)
        var oldest: KeyValue?
        while !scene.searches.isEmpty {
            for response in scene.searches.advance(on: scene.store.view, keysMax: 150, sliceMax: 50, responsesMax: 9)
            where response.requester == -2 { oldest = try response.found.get() }
        }
        #expect(oldest?.created == Revision(2) && oldest?.value == [1])
    }
}
