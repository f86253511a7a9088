import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct JoinedFieldsTests {
    private func fences(_ text: String) -> [String] {
        var fences: [[UInt8]] = []
        Array(text.utf8).withUnsafeBytes { ConditionsText.appendFences(in: $0, to: &fences) }
        return fences.map { String(decoding: $0, as: UTF8.self) }
    }

    @Test("commas and blanks separate tokens of every kind", arguments: [",", ", ", " ", " ,\t", "  "])
    func joined(_ separator: String) {
        let tokens = [
            "held/a,b=1", "lock/b=2", "lease/1f=3", "claim/n/v=4", "item/q/i=5", "partition/g/0=6", "held/c=7",
        ]
        expectEqual(fences(tokens.joined(separator: separator)), tokens)
    }

    @Test(
        "a name keeps its commas, blanks and equals signs",
        arguments: ["held/a,b=1", "held/my lock=1", "held/ou=1,cn=x=7", "held/a,lock/b=2", "held/a=1%2cheld/b=2", ""])
    func single(_ token: String) { expectEqual(fences(token), [token]) }

    @Test(
        "a malformed token in a list does not become part of another's name",
        arguments: [
            "held/a=1, hold/b=2", "held/a, held/b=2", "held/a=,held/b=2", ", held/b=2", "held/a=1,", "held/a=1 2",
        ])
    func malformed(_ text: String) {
        expectTrue(fences(text).contains { ConditionsText.fence(Array($0.utf8)) == nil })
    }
}
