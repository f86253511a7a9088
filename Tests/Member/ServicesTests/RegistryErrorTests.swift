import Coordination
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct RegistryRejectionTests {
    /// The maximum size of trailers that clients based on gRPC's own library accept.
    private static let trailerBytesMax = 8_192

    private func rejection(_ reasons: [String]) -> RequestError {
        let all = reasons.enumerated().map { place, reason in
            var rejection = RegistryError(.policyRejected, reason, current: .max)
            rejection.part = place + 1
            return rejection
        }
        var first = all[0]
        first.others = Array(all.dropFirst())
        return RequestError(first)
    }

    @Test("an error about very many long values fits into trailers, with the code of each")
    func large() throws {
        for letter in ["a", "ä"] {
            let rejection = rejection(
                (0..<UniqueLimits.stepsMax).map { _ in String(repeating: letter, count: 900 / letter.utf8.count) })
            // A non-ASCII byte takes three bytes, and three bytes of details take four.
            let text = rejection.message.utf8.reduce(0) { $0 + ($1 < 0x80 ? 1 : 3) }
            let details = try #require(rejection.details).count
            #expect(text + (details + 2) / 3 * 4 < Self.trailerBytesMax - 256)
            expectEqual(rejection.reasons.count, UniqueLimits.stepsMax)
            #expect(rejection.message.hasSuffix("; and 31 more"))
        }
    }

    @Test("a few conflicts are all reported")
    func small() {
        expectEqual(rejection(["a", "b"]).message, "holdfast: POLICY_REJECTED: a; POLICY_REJECTED: b")
    }
}
