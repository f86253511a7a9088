import Coordination
import EtcdAPI
import HoldfastAPI
import TestKit
import Testing

@testable import Services
@testable import ServiceCore

@Suite struct CallTokenTests {
    @Test("a token's text is its letters and its index")
    func texts() throws {
        let letters = CallToken.letters(from: (0..<64).map { UInt8($0 * 3) })
        expectEqual(letters.count, CallToken.letterCount)
        let token = try #require(CallToken(text: CallToken.text(letters, index: 123)))
        expectTrue(token.index == 123 && token.digest == CallToken.digest(of: letters))
    }

    @Test(
        "other texts are no tokens",
        arguments: [
            "", ".", "abcdefghijklmnop", "abcdefghijklmnop.", "abcdefghijklmno.1", "abcdefghijklmnopq.1",
            "abcdefghijklmnop.x", "abcdefghijklmnop.-1", "abcdefghijklmnop.01", "abcdefghijklmnop.1.2",
            "abcdefghijklmnop.99999999999999999999",
        ])
    func others(_ text: String) { expectNil(CallToken(text: Array(text.utf8))) }

    @Test("the letters are drawn evenly: bytes beyond the last whole alphabet are skipped")
    func even() {
        expectEqual(CallToken.letters(from: [UInt8](208...255)), [])
        expectEqual(CallToken.letters(from: [0, 51, 52, 103, 207]), Array("AzAzz".utf8))
    }

    @Test("administrative methods require root, and few methods need no user")
    func rules() {
        let root: Set<AnyMethod> = [
            .memberAdd, .memberRemove, .memberUpdate, .memberPromote, .defragment, .hash, .hashKV, .snapshot,
            .moveLeader,
            .downgrade, .migrationApply, .migrationDigest, .migrationRules, .upgradeFinish, .auditConfigure,
            .auditRanges, .auditRead, .erasureErase, .erasureWait, .topicsErase, .migrationKeys,
            .quotasSet, .quotasClear, .quotasUpdate, .locksFinishRecovery, .certificatesRevoke, .certificatesAccept,
        ]
        expectEqual(Set(AnyMethod.all.filter { $0.access == .root }), root)
        let everybody: Set<AnyMethod> = [
            .authStatus, .authenticate, .healthCheck, .healthWatch, .reflection, .reflectionAlpha, .migrationStatus,
        ]
        expectEqual(Set(AnyMethod.all.filter { $0.access == .everybody }), everybody)
    }

    @Test("every error has etcd's text, or our own that names the limit")
    func rejections() {
        for rejection in AuthError.allCases {
            let reported = RequestError(rejection)
            expectTrue(EtcdError(rawValue: reported.message) != nil || reported.message.hasPrefix("holdfast: "))
            expectEqual(reported.outcome, .notApplied)
        }
        expectEqual(
            RequestError(AuthError.permissionDenied).rpcText,
            "rpc error: code = PermissionDenied desc = etcdserver: permission denied")
    }
}
