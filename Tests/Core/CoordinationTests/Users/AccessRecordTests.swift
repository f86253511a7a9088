import Coordination
import MVCC
import MVCCTestKit
import TestKit
import Testing

/// The lives of users, and what a restore keeps of them.
@Suite struct AccessRecordTests {
    private let ann = UserName("ann")

    private func story(_ permissions: [KeyPermission] = [KeyPermission(.readWrite, .all)]) -> AuthStory {
        var story = AuthStory.with("ann", permissions)
        story.apply(.raiseFeatureLevel(Feature.accessRecord.level))
        story.send(.auth(.addRole(RoleName("first"))), as: "root")
        return story
    }

    private func certificate(_ key: UInt8, begins: Int64, serial: String = "") -> UserCertificate {
        UserCertificate(
            of: ann, keyHash: [key], subjectSerial: serial, CertificateValidity(begins: begins, ends: 1 << 34))
    }

    @Test func `a new password ends only the logins with a password, and a revocation only those with its key`() {
        var story = story()
        let logins = [0, 1, 2].map { Principal(ann, at: story.state.auth.revision, certificateKey: $0) }
        func accepted() -> [Bool] { logins.map { story.apply(.authorised($0, .putting("k"))) == .applied } }
        story.send(.auth(.addRole(RoleName("other"))), as: "root")
        expectEqual(accepted(), [true, true, true])
        story.send(.auth(.changePassword(ann, hash: [2])), as: "root")
        expectEqual(accepted(), [false, true, true])
        story.send(.auth(.revokeCertificate(certificate(1, begins: 0))), as: "root")
        expectEqual(accepted(), [false, false, true])
    }

    @Test func `only an accepted certificate and its renewals name the new user of a deleted name`() throws {
        var story = story()
        let (old, accepted) = (certificate(1, begins: 0, serial: "b"), certificate(2, begins: 5, serial: "b"))
        let renewals = ["b", "a", ""].map { certificate(3, begins: 1 << 33, serial: $0) }
        expectTrue(!story.state.auth.isOfNamesake(old))
        let before = story.state.auth
        let changes: [AuthCommand] = [.deleteUser(ann), .addUser(ann, .noPassword), .acceptCertificate(accepted)]
        for change in changes { story.send(.auth(change), as: "root") }
        let decoded = try #require(CoordinationStateTests.decode(CoordinationStateTests.encode(story.state), pieces: 1))
        expectEqual(decoded.auth, story.state.auth)
        for auth in [story.state.auth, try #require(before.limited(by: story.state.auth))] {
            expectEqual(([old, accepted] + renewals).map(auth.isOfNamesake), [true, false, false, true, true])
        }
        story.send(.auth(.revokeCertificate(old)), as: "root")
        expectEqual(story.send(.auth(.acceptCertificate(old)), as: "root"), .denied(.certificateRevoked))
    }

    @Test(arguments: seeds(0..<60))
    func `a restored role permits what it permitted at both moments, and nothing else`(seed: UInt64) {
        var requests = Requests(seed: seed, keyCount: 12)
        let stores = (0..<2).map { _ in
            story(
                (0..<requests.random.below(8)).map { _ in
                    KeyPermission(
                        requests.random.pick([.read, .write, .readWrite]), requests.range(from: requests.key()))
                }
            ).state.auth
        }
        let restored = stores[0].limited(by: stores[1]) ?? stores[0]
        for _ in 0..<100 {
            let key = KeyRange(key: requests.key())
            func mayRead(_ auth: AuthStore) -> Bool { auth.readError(key, Principal(ann, at: auth.revision)) == nil }
            expectEqual(mayRead(restored), stores.allSatisfy(mayRead), "seed \(seed): \(key)")
        }
    }
}
