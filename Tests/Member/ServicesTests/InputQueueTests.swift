import Determinism
import Replica
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct InputQueueTests {
    @Test("each write has its own command, whatever the lengths and cancellations", arguments: 0..<6)
    func commands(_ seed: UInt64) {
        var (random, queue) = (SplitMix64(seed: seed), InputQueue())
        for _ in 0..<3 {
            var expected: [(id: RequestID, command: [UInt8]?)] = []
            for number in 0..<UInt64(300) {
                let (id, isWrite) = (RequestID(number), random.next() % 4 > 0)
                queue.append(Request(id: id, operation: .read, deadline: Instant(nanoseconds: 0)))
                let length = [1, 80, 1_500, Request.sharedCommandBytesMax][Int(random.next() % 4)]
                let head = [UInt8](repeating: 255, count: Int(random.next() % 3))
                let body = [UInt8](repeating: UInt8(number % 255), count: length)
                if isWrite { queue.setCommand(head, body) }
                expected.append((id, isWrite ? head + body : nil))
                guard random.next() % 100 == 0 else { continue }
                queue.removeRequest(expected.remove(at: Int(random.next() % UInt64(expected.count))).id)
            }
            let requests = queue.takeRequests()
            expectTrue(requests.map(\.id) == expected.map(\.id) && !queue.hasRequests)
            let commands = requests.map {
                if case .write(let command) = $0.operation { Array(command) } else { [UInt8]?.none }
            }
            expectEqual(commands, expected.map(\.command))
        }
    }
}
