import Bytes
import Coordination
import MVCC
import TestKit
import Testing

@Suite struct AuthStoreTests {
    private static let (a, b) = (RoleName("a"), RoleName("b"))
    private static let user = UserName("u")

    @Test("authentication is turned on only when there is a root that has the role root")
    func enabling() {
        var story = AuthStory()
        expectEqual(story.change(.enable), .denied(.rootUserNotFound))
        story.change(.addUser(.root, AuthStory.hash("r")))
        expectEqual(story.change(.enable), .denied(.rootRoleNotGranted))
        expectEqual(story.change(.grantRole(.root, to: .root)), .ok(.done))
        let revision = story.state.auth.revision
        expectEqual(story.change(.enable), .ok(.done))
        expectTrue(story.state.auth.isEnabled && story.state.auth.revision == revision)
        expectEqual(story.change(.disable), .denied(.userEmpty))
        expectEqual(story.send(.auth(.disable), as: "root"), .ok(.done))
        expectTrue(!story.state.auth.isEnabled && story.state.auth.revision > revision)
    }

    @Test("each change of users and roles raises the revision, and a rejection does not")
    func revisions() {
        var story = AuthStory()
        func check(_ command: AuthCommand, _ expected: AuthStory.Result, raises: Bool) {
            let before = story.state.auth.revision.number
            expectEqual(story.change(command), expected, "\(command)")
            expectEqual(story.state.auth.revision.number, before + (raises ? 1 : 0), "\(command)")
        }
        let (user, range) = (Self.user, KeyRange("k"))
        expectEqual(story.state.auth.revision, .initial)
        check(.addUser(UserName(""), .noPassword), .denied(.userEmpty), raises: false)
        check(.addUser(user, .noPassword), .ok(.done), raises: true)
        check(.addUser(user, .noPassword), .denied(.userExists), raises: false)
        check(.grantRole(Self.a, to: UserName("x")), .denied(.userNotFound), raises: false)
        check(.grantRole(Self.a, to: user), .denied(.roleNotFound), raises: false)
        check(.addRole(RoleName("")), .denied(.roleEmpty), raises: false)
        check(.addRole(Self.a), .ok(.done), raises: true)
        check(.addRole(Self.a), .denied(.roleExists), raises: false)
        check(.grantRole(Self.a, to: user), .ok(.done), raises: true)
        check(.grantRole(Self.a, to: user), .ok(.done), raises: false)
        check(.grantPermission(KeyPermission(.read, range), to: Self.b), .denied(.roleNotFound), raises: false)
        check(.grantPermission(KeyPermission(.read, range), to: Self.a), .ok(.done), raises: true)
        check(.revokePermission(KeyRange("k..l"), from: Self.a), .denied(.permissionNotGranted), raises: false)
        check(.revokePermission(range, from: Self.b), .denied(.roleNotFound), raises: false)
        check(.revokePermission(range, from: Self.a), .ok(.done), raises: true)
        check(.revokeRole(Self.b, from: user), .denied(.roleNotGranted), raises: false)
        check(.revokeRole(Self.a, from: UserName("x")), .denied(.userNotFound), raises: false)
        check(.revokeRole(Self.a, from: user), .ok(.done), raises: true)
        check(.changePassword(UserName("x"), hash: []), .denied(.userNotFound), raises: false)
        check(.changePassword(user, hash: [1]), .ok(.done), raises: true)
        expectEqual(story.state.auth[user]?.credential, .noPassword)
        check(.deleteRole(Self.b), .denied(.roleNotFound), raises: false)
        check(.deleteRole(Self.a), .ok(.done), raises: true)
        check(.deleteUser(UserName("x")), .denied(.userNotFound), raises: false)
        check(.deleteUser(user), .ok(.done), raises: true)
    }

    @Test("while authentication is on, root cannot be removed")
    func rootStays() {
        var story = AuthStory.with("u", [])
        story.send(.auth(.addRole(.root)), as: "root")
        for command in [.deleteUser(.root), .revokeRole(.root, from: .root), .deleteRole(.root)] as [AuthCommand] {
            expectEqual(story.send(.auth(command), as: "root"), .denied(.invalidManagement))
        }
        story.send(.auth(.disable), as: "root")
        expectEqual(story.change(.deleteUser(.root)), .ok(.done))
    }

    @Test("a role that is deleted is taken from all users, and a new one of that name is not given back")
    func deletedRoles() {
        var story = AuthStory.with("u", [KeyPermission(.readWrite, KeyRange("k"))])
        expectEqual(story.send(.putting("k"), as: "u"), .applied)
        story.send(.auth(.deleteRole(RoleName("role"))), as: "root")
        expectEqual(story.state.auth[Self.user]?.roles, [])
        expectEqual(story.send(.putting("k"), as: "u"), .denied(.permissionDenied))
        story.send(.auth(.addRole(RoleName("role"))), as: "root")
        expectEqual(story.send(.putting("k"), as: "u"), .denied(.permissionDenied))
    }

    @Test("a permission on the same range is replaced, and those on one key stay in their order")
    func permissions() {
        var story = AuthStory()
        story.change(.addRole(Self.a))
        for (access, range) in [(.read, "m..z"), (.read, "m"), (.write, "a"), (.readWrite, "m..z")]
            as [(KeyPermission.Access, String)]
        {
            expectEqual(story.change(.grantPermission(KeyPermission(access, KeyRange(range)), to: Self.a)), .ok(.done))
        }
        expectEqual(
            story.state.auth[Self.a]?.permissions,
            [
                KeyPermission(.write, KeyRange("a")), KeyPermission(.readWrite, KeyRange("m..z")),
                KeyPermission(.read, KeyRange("m")),
            ])
        for range in [KeyRange(key: []), KeyRange(key: [], end: [0]), KeyRange("b..a"), KeyRange("b..b")] {
            let permission = KeyPermission(.read, range)
            expectEqual(story.change(.grantPermission(permission, to: Self.a)), .denied(.invalidManagement))
        }
    }

    @Test("exceeded limits are reported: names, hashes, roles of a user, permissions of a role, everything together")
    func bounds() {
        var story = AuthStory()
        let long = UserName(utf8: Array(repeating: 97, count: AuthLimits.nameBytesMax + 1))
        expectEqual(story.change(.addUser(long, .noPassword)), .denied(.nameTooLong))
        expectEqual(story.change(.addRole(RoleName(utf8: long.utf8))), .denied(.nameTooLong))
        let hash = [UInt8](repeating: 1, count: AuthLimits.hashBytesMax + 1)
        expectEqual(story.change(.addUser(Self.user, .password(hash: hash))), .denied(.malformedHash))
        story.change(.addUser(Self.user, .noPassword))
        for number in 0..<AuthLimits.rolesPerUserMax {
            story.change(.addRole(RoleName("r\(number)")))
            expectEqual(story.change(.grantRole(RoleName("r\(number)"), to: Self.user)), .ok(.done))
        }
        expectEqual(story.change(.grantRole(.root, to: Self.user)), .denied(.tooManyRoles))
        // Filling the store takes seconds.
        guard isLongRun else { return }
        story.change(.addRole(Self.a))
        let big = [UInt8](repeating: 1, count: 1 << 20)
        var rejections: [AuthStory.Result] = []
        for number in 0..<20 {
            let range = KeyRange(key: big + [UInt8(number)])
            let result = story.change(.grantPermission(KeyPermission(.read, range), to: Self.a))
            if result != .ok(.done) { rejections.append(result) }
        }
        expectTrue(rejections.first == .denied(.storeFull) && rejections.count == 5)
        expectEqual(story.change(.deleteRole(Self.a)), .ok(.done))
        story.change(.addRole(Self.b))
        let range = KeyRange(key: big)
        expectEqual(story.change(.grantPermission(KeyPermission(.read, range), to: Self.b)), .ok(.done))
    }

    // MARK: Tokens

    private static func digest(_ number: Int) -> SHA256Digest { SHA256.of(Array("\(number)".utf8)) }

    private static func login(_ number: Int, _ name: String, at revision: AuthRevision, lifetime: UInt64 = 100)
        -> AuthCommand
    {
        .authenticate(
            UserName(name), checkedAt: revision, AuthCommand.NewToken(digest: digest(number), lifetime: lifetime))
    }

    @Test("a password checked at another revision is checked again, and an unknown user is reported")
    func authenticating() {
        var story = AuthStory()
        expectEqual(story.change(Self.login(1, "u", at: .initial)), .denied(.notEnabled))
        story = AuthStory.with("u", [])
        let revision = story.state.auth.revision
        expectEqual(story.change(Self.login(1, "x", at: revision)), .denied(.authenticationFailed))
        let index = story.state.appliedIndex + 1
        expectEqual(story.change(Self.login(1, "u", at: revision)), .ok(.authenticated(revision, index: index)))
        expectEqual(story.state.auth.token(Self.digest(1), at: 99)?.user, Self.user)
        expectEqual(story.state.auth.token(Self.digest(1), at: 99)?.index, index)
        expectEqual(story.change(Self.login(1, "u", at: revision)), .ok(.checkAgain))
        story.send(.auth(.addUser(UserName("n"), .noPassword)), as: "root")
        expectEqual(story.change(Self.login(2, "u", at: revision)), .ok(.checkAgain))
        expectEqual(story.change(Self.login(2, "n", at: story.state.auth.revision)), .denied(.authenticationFailed))
        expectEqual(
            story.change(.authenticate(Self.user, checkedAt: story.state.auth.revision, nil)),
            .ok(.authenticated(story.state.auth.revision, index: story.state.appliedIndex)))
    }

    @Test("a token expires, and use extends it only before that")
    func tokenLifetime() {
        var story = AuthStory.with("u", [])
        story.stamp = 1_000
        story.change(Self.login(1, "u", at: story.state.auth.revision))
        func expiry(at time: UInt64) -> UInt64? { story.state.auth.token(Self.digest(1), at: time)?.expiry }
        expectTrue(expiry(at: 1_099) == 1_100 && expiry(at: 1_100) == nil)
        expectEqual(story.state.auth.token(Self.digest(1), at: 1_020)?.wantsExtension(at: 1_020), false)
        expectEqual(story.state.auth.token(Self.digest(1), at: 1_021)?.wantsExtension(at: 1_021), true)
        story.stamp = 1_050
        expectEqual(story.change(.extendToken(Self.digest(1))), .ok(.done))
        expectEqual(expiry(at: 1_060), 1_150)
        story.stamp = 1_150
        expectEqual(story.change(.extendToken(Self.digest(1))), .ok(.done))
        expectNil(expiry(at: 1_150))
    }

    @Test("a token ends with its user, its user's password, and authentication")
    func tokenEnds() {
        for command in [.deleteUser(Self.user), .changePassword(Self.user, hash: [2]), .disable] as [AuthCommand] {
            var story = AuthStory.with("u", [])
            story.change(Self.login(1, "u", at: story.state.auth.revision))
            #expect(story.state.auth.token(Self.digest(1), at: 0) != nil)
            story.send(.auth(command), as: "root")
            expectNil(story.state.auth.token(Self.digest(1), at: 0), "\(command)")
        }
    }

    @Test(
        "the per-user token limit evicts the first to expire; the total limit rejects new tokens"
    )
    func tokenBounds() {
        var story = AuthStory.with("u", [])
        let perUser = AuthLimits.tokensPerUserMax
        let users = AuthLimits.tokensMax / perUser + 1
        for number in 0..<users { story.send(.auth(.addUser(UserName("\(number)"), AuthStory.hash("x"))), as: "root") }
        let revision = story.state.auth.revision
        for number in 0...perUser {
            story.change(Self.login(number, "0", at: revision, lifetime: 1_000 + UInt64(number)))
        }
        expectNil(story.state.auth.token(Self.digest(0), at: 0))
        #expect(story.state.auth.token(Self.digest(1), at: 0) != nil)
        // Filling the table takes seconds.
        guard isLongRun else { return }
        var last = AuthStory.Result.applied
        for user in 1..<users {
            for number in 0..<perUser where last != .denied(.tooManyTokens) {
                last = story.change(Self.login(user * 10_000 + number, "\(user)", at: revision, lifetime: 50))
            }
        }
        expectEqual(last, .denied(.tooManyTokens))
        story.stamp = 51
        let late = story.change(Self.login(999_999, "u", at: revision))
        expectEqual(late, .ok(.authenticated(revision, index: story.state.appliedIndex)))
    }
}
