import MVCC
import TestKit
import Testing

@testable import Coordination
@testable import PartitionRules

@Suite struct PartitionKeyTests {
    @Test(
        "the hash of a key is the beginning of its SHA-256, for ever",
        arguments: [
            ("", 0xE3B0_C442_98FC_1C14), ("a", 0xCA97_8112_CA1B_BDCA), ("abc", 0xBA78_16BF_8F01_CFEA),
            ("customer/42", 0xC115_DCA3_ECF0_4008),
        ] as [(String, UInt64)])
    func hash(_ key: String, _ expected: UInt64) {
        expectEqual(PartitionSettings.hash(of: Array(key.utf8)), expected)
        expectEqual(PartitionSettings(partitions: 64).partition(of: Array(key.utf8)), Int(expected % 64))
    }

    @Test("ranges of keys begin with their boundary")
    func ranges() {
        var settings = PartitionSettings(partitions: 3)
        settings.boundaries = [[5], [7, 1]]
        let keys: [[UInt8]] = [[], [4, 255], [5], [5, 0], [7], [7, 1], [255]]
        expectEqual(keys.map(settings.partition), [0, 0, 1, 1, 1, 2, 2])
        expectEqual(PartitionSettings(settings.encoded), settings)
        settings.boundaries = [[7, 1], [5]]
        expectNil(PartitionSettings(settings.encoded))
        settings.boundaries = [[5]]
        expectNil(PartitionSettings(settings.encoded))
    }

    @Test("pins name each partition a few times at most")
    func pins() {
        var settings = PartitionSettings(partitions: PartitionLimits.partitionsMax)
        let all = PartitionSettings.Pin(first: 0, last: settings.partitions - 1, member: [65])
        settings.pins = [all, all]
        expectEqual(PartitionSettings(settings.encoded), settings)
        settings.pins.append(.init(first: 3, last: 3, member: [65]))
        expectNil(PartitionSettings(settings.encoded))
    }

    @Test("commands round-trip, and what is no command is rejected")
    func coding() throws {
        var settings = PartitionSettings(partitions: 9)
        settings.assignor = .manual
        settings.approval = .everything
        (settings.movesMax, settings.isPaused, settings.standbys) = (3, true, 2)
        (settings.cordoned, settings.draining, settings.note) = ([[65]], [[66], [67]], [68])
        settings.pins = [.init(first: 0, last: 8, member: [65])]
        var member = PartitionMember(name: [65])
        (member.weight, member.zone, member.metadata) = (1_000, [66], [0, 255])
        let actions: [PartitionCommand.Action] = [
            .configure(settings), .remove, .join(member, LeaseID(.min)), .leave(member: Revision(.max)),
            .release(
                member: Revision(7), [PartitionGrant(0, epoch: Revision(1)), PartitionGrant(3, epoch: Revision(.max))]),
            .decide(PartitionDecision(.rollBack, plan: .max, note: [65])),
        ]
        for action in actions {
            let command = Command.registry(.partitions(try #require(PartitionCommand([65], action))), Transaction())
            let bytes = command.encode()
            expectEqual(Command(decoding: bytes), command)
            for count in 0..<bytes.count { expectNil(Command(decoding: Array(bytes[..<count]))) }
        }
        expectTrue(PartitionCommand(Array("a/b".utf8), .remove) == nil && PartitionCommand([], .remove) == nil)
        let fence = Conditions(fences: [Fence(.partition([65], 7), token: .max)])
        expectEqual(
            Command(decoding: Command.conditional(fence, .transaction(Transaction())).encode()),
            .conditional(fence, .transaction(Transaction())))
    }
}
