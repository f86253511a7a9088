import Coordination
import EtcdAPI
import MVCC
import TestKit
import Testing

@testable import HoldfastAPI
@testable import Services
@testable import NameServices

@Suite struct ClaimReaderTests {
    @Test("a list looks at a limited number of claims that have ended, and continues behind them")
    func ended() throws {
        var state = CoordinationState()
        let names = Array("names".utf8)
        func apply(_ command: UniqueCommand, at second: UInt64) {
            _ = state.apply(
                index: state.appliedIndex + 1, term: 1, stamp: second * 1_000_000_000,
                payload: Command.registry(.unique(command), nil).encode()[...])
        }
        func claim(_ values: Range<Int>, _ terms: ClaimStep.Terms) {
            let steps = values.map { number in
                let value = Array(String(number).utf8)
                return ClaimStep(
                    ClaimName(names, value), policy: 1, owner: [65], .claim(original: value, terms, metadata: []))
            }
            apply(.change(steps), at: 0)
        }
        apply(.define(UniqueDefinition(names, UniqueNamespace())), at: 0)
        for first in stride(from: 10_000, to: 15_000, by: 100) {
            claim(first..<first + 100, .init(milliseconds: 1_000))
        }
        claim(20_000..<20_003, .init())
        var request = ListClaimsRequest()
        (request.namespace, request.limit) = ("names", 2)
        let reader = ClaimReader(view: state.view, time: 2_000_000_000)
        let first = try reader.list(request)
        expectTrue(first.claims.isEmpty && first.next == "14095")
        request.after = first.next
        let second = try reader.list(request)
        expectTrue(second.claims.map(\.value) == ["20000", "20001"] && second.next == "20001")
        request.after = second.next
        let last = try reader.list(request)
        expectTrue(last.claims.map(\.value) == ["20002"] && last.next.isEmpty)

        // The last page of that revision stays the same.
        request.revision = state.revision.number
        claim(20_003..<20_005, .init())
        try expectEqual(ClaimReader(view: state.view, time: 2_000_000_000).list(request), last)
        request.revision = state.revision.number + 1
        #expect(throws: RequestError.self) { try ClaimReader(view: state.view, time: 0).list(request) }
    }
}
