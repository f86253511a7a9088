import LinuxSystem
import TestKit
import Testing

@testable import Services
@testable import NameServices

@Suite struct RandomCodeTests {
    @Test("codes have as many characters as are wanted, each of them as likely as the others")
    func characters() {
        let all = SystemRandom.characters(of: RandomCode.alphabet, from: Array(UInt8.min...UInt8.max))
        let counts = Dictionary(grouping: all, by: \.self).mapValues(\.count)
        expectTrue(counts.count == 31 && Set(counts.values) == [8])
        expectTrue(!"0o1il".utf8.contains { counts[$0] != nil })
        for count in [1, 7, RandomCode.charactersMax] { expectEqual(RandomCode.draw(count).utf8.count, count) }
        #expect(RandomCode.draw(20) != RandomCode.draw(20))
    }
}
