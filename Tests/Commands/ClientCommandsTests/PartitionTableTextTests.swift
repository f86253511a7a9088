import Holdfast
import TestKit
import Testing

@testable import ClientCommands
@testable import PartitionCommands

@Suite struct PartitionTableTextTests {
    private func draw(
        _ members: [PartitionMember], _ places: [PartitionAssignment], cordoned: [String] = [], draining: [String] = []
    ) -> String {
        let picture = PartitionTableText("g", members: members, places: places, cordoned: cordoned, draining: draining)
        return String(decoding: picture.lines.bytes, as: UTF8.self)
    }

    private func places(_ owners: String) -> [PartitionAssignment] {
        owners.map { PartitionAssignment(owner: $0 == "." ? nil : String($0)) }
    }

    @Test func `the table shows owners, moves and balance`() {
        var places = places("aaaaaabbbbcc")
        places[4].nextOwner = "c"
        places[5].nextOwner = "c"
        places[5].isBeingRevoked = true
        expectEqual(
            draw([PartitionMember("c"), PartitionMember("a"), PartitionMember("b")], places),
            """
            g: 12 partitions, 3 workers, even once 2 have moved

            a  ████▒▒  6  0-5
            b  ████    4  6-9
            c  ██░░    2  10-11

            a → c, later:  4
            a → c:  5

            """)
    }

    @Test func `problems are printed, and an intended imbalance is not one`() {
        let (a, b) = (PartitionMember("a"), PartitionMember("b"))
        #expect(draw([a, b], places("aaaaab..")).hasPrefix("g: 8 partitions, 2 workers, uneven: a has 2 too many\n"))
        #expect(draw([a, b], places("aaaaab..")).hasSuffix("nobody  ██     2  6-7 (without an owner)\n"))
        expectEqual(draw([a, b], places("aaaa"), cordoned: ["b"]).contains("1 worker"), false)
        #expect(draw([a, b], places("aaaa"), cordoned: ["b"]).hasPrefix("g: 4 partitions, 2 workers, even\n"))
        #expect(
            draw([PartitionMember("a", weight: 3), b], places("aaab")).hasPrefix("g: 4 partitions, 2 workers, even\n"))
        #expect(draw([], places("..")).hasPrefix("g: 2 partitions, 0 workers, no worker takes partitions\n"))
    }

    @Test func `it fits a terminal, however large the group is`() {
        let text = draw(
            [PartitionMember("a"), PartitionMember("b")], places(String(repeating: "ab", count: 5_000) + "b"))
        expectTrue(text.split(separator: "\n").allSatisfy { $0.count <= 100 } && text.contains("…"))
        #expect(text.split(separator: "\n").count < 12)
    }

    @Test func `numbers that follow each other become ranges`() {
        expectEqual(PartitionRanges.text([0, 1, 2, 4, 6, 7]), "0-2 4 6-7")
        expectTrue(PartitionRanges.text([]).isEmpty)
    }
}
