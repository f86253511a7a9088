import Coordination
import MVCC
import TestKit
import Testing

@Suite struct AuthorizationTests {
    private static let user = "u"

    /// Whether a user with these permissions may read a range.
    private func mayRead(_ range: String, _ permissions: [(KeyPermission.Access, String)]) -> Bool {
        let story = AuthStory.with(Self.user, permissions.map { KeyPermission($0, KeyRange($1)) })
        return story.state.auth.readError(KeyRange(range), story.principal(Self.user)) == nil
    }

    @Test("a range is covered by the union of permissions, and by nothing less")
    func union() {
        expectTrue(mayRead("k", [(.read, "k")]))
        expectTrue(!mayRead("k", [(.write, "k")]))
        expectTrue(mayRead("k", [(.readWrite, "k")]))
        expectTrue(!mayRead("k..", [(.read, "k")]), "a key is not everything from it on")
        expectTrue(!mayRead("k..l", [(.read, "k")]))
        expectTrue(mayRead("k..k\0", [(.read, "k")]), "nothing lies between a key and the next")
        expectTrue(mayRead("a..z", [(.read, "a..m"), (.read, "m..z")]))
        expectTrue(!mayRead("a..z", [(.read, "a..m"), (.read, "n..z")]))
        expectTrue(!mayRead("a..z", [(.read, "a..m"), (.write, "m..z")]))
        expectTrue(mayRead("b..y", [(.read, "a..m"), (.read, "c..d"), (.read, "l..")]))
        expectTrue(mayRead("b..", [(.read, "a..m"), (.read, "l..")]))
        expectTrue(!mayRead("b..", [(.read, "a..m"), (.read, "l..z")]))
        expectTrue(mayRead("a..c", [(.read, "a..b"), (.read, "b"), (.read, "b\0..c")]))
        expectTrue(!mayRead("a..c", [(.read, "a..b"), (.read, "b\0..c")]))
        expectTrue(mayRead("k..k", [(.read, "k")]), "a range without keys tells nothing of others")
        expectTrue(!mayRead("k..k", [(.read, "a..b")]))
        expectTrue(!mayRead("z..a", [(.read, "z")]) && !mayRead("z..a", [(.read, "a..")]))
    }

    @Test("permissions of several roles add up")
    func roles() {
        var story = AuthStory.with(Self.user, [KeyPermission(.read, KeyRange("a..m"))])
        story.send(.auth(.addRole(RoleName("more"))), as: "root")
        story.send(.auth(.grantPermission(KeyPermission(.read, KeyRange("m..z")), to: RoleName("more"))), as: "root")
        expectEqual(story.state.auth.readError(KeyRange("a..z"), story.principal("u")), .permissionDenied)
        story.send(.auth(.grantRole(RoleName("more"), to: UserName("u"))), as: "root")
        expectNil(story.state.auth.readError(KeyRange("a..z"), story.principal("u")))
    }

    @Test("a missing user name, an unknown user and an old revision are rejected as in etcd")
    func principals() {
        var story = AuthStory.with(Self.user, [KeyPermission(.readWrite, KeyRange("k"))])
        expectEqual(story.send(.putting("k"), as: "u"), .applied)
        expectEqual(story.apply(.putting("k")), .denied(.userEmpty))
        expectEqual(story.apply(.authorised(Principal(UserName(""), at: .none), .putting("k"))), .denied(.userEmpty))
        expectEqual(story.send(.putting("k"), as: "nobody"), .denied(.permissionDenied))
        let old = story.principal("u")
        let oldRoot = story.principal("root")
        story.send(.auth(.addRole(RoleName("x"))), as: "root")
        expectEqual(story.apply(.authorised(old, .putting("k"))), .denied(.oldRevision))
        expectEqual(story.apply(.authorised(oldRoot, .putting("k"))), .denied(.oldRevision))
        expectEqual(story.apply(.authorised(oldRoot, .auth(.addRole(RoleName("y"))))), .ok(.done))
        expectEqual(story.send(.putting("k"), as: "u"), .applied)
        expectEqual(story.send(.putting("anything"), as: "root"), .applied)
    }

    @Test("a denied request is applied as an entry and changes nothing")
    func denied() {
        var story = AuthStory.with(Self.user, [])
        let before = (story.state.revision, story.state.hash, story.state.appliedIndex)
        expectEqual(story.send(.putting("k"), as: "u"), .denied(.permissionDenied))
        expectTrue(story.state.revision == before.0 && story.state.hash != before.1)
        expectEqual(story.state.appliedIndex, before.2 + 1)
    }

    @Test("user changes and compaction require root; internal commands require no user")
    func administration() {
        var story = AuthStory.with(Self.user, [KeyPermission(.readWrite, KeyRange(key: [0], end: [0]))])
        let commands: [Command] = [
            .compact(Compaction(revision: Revision(1))), .auth(.enable), .auth(.disable),
            .auth(.addUser(UserName("x"), .noPassword)), .auth(.deleteUser(UserName("x"))),
            .auth(.changePassword(UserName("u"), hash: [])), .auth(.grantRole(.root, to: UserName("u"))),
            .auth(.revokeRole(.root, from: .root)), .auth(.addRole(RoleName("x"))),
            .auth(.deleteRole(RoleName("role"))),
            .auth(.grantPermission(KeyPermission(.read, KeyRange("k")), to: RoleName("role"))),
            .auth(.revokePermission(KeyRange("k"), from: RoleName("role"))),
        ]
        for command in commands {
            expectEqual(story.send(command, as: "u"), .denied(.permissionDenied), "\(command)")
            expectEqual(story.apply(command), .denied(.userEmpty), "\(command)")
        }
        expectEqual(story.apply(.raiseFeatureLevel(1)), .applied)
        expectEqual(story.send(.compact(Compaction(revision: Revision(1))), as: "root"), .applied)
    }

    @Test("previous versions are reads, conditions are reads, and both branches count, however deep")
    func effects() {
        var story = AuthStory.with(
            Self.user, [KeyPermission(.readWrite, KeyRange("k")), KeyPermission(.write, KeyRange("w"))])
        func sends(_ command: Command) -> Bool { story.send(command, as: "u") != .denied(.permissionDenied) }
        let (k, w) = (KeyRange("k"), KeyRange("w"))
        func put(_ key: String, previous: Bool = false) -> MVCC.Operation {
            .put(PutOperation(key: Array(key.utf8), value: [], returnsPrevious: previous))
        }
        expectTrue(
            sends(.putting("w")) && !sends(.putting("w", returnsPrevious: true))
                && sends(.putting("k", returnsPrevious: true)))
        expectTrue(sends(.deleteRange(DeleteRangeOperation(w))))
        expectTrue(!sends(.deleteRange(DeleteRangeOperation(w, returnsPrevious: true))))
        expectTrue(sends(.deleteRange(DeleteRangeOperation(k, returnsPrevious: true))))
        func tries(_ transaction: Transaction) -> Bool { sends(.transaction(transaction)) }
        let exists = Comparison(w, .greater, .version(0))
        expectTrue(!tries(Transaction(comparisons: [exists])))
        expectTrue(tries(Transaction(comparisons: [Comparison(k, .greater, .version(0))])))
        for forbidden in [
            put("x"), put("w", previous: true), .range(RangeQuery(w)), .range(RangeQuery(.all, countOnly: true)),
        ] {
            expectTrue(!tries(Transaction(success: [forbidden])), "\(forbidden)")
            expectTrue(!tries(Transaction(failure: [forbidden])), "\(forbidden)")
            let deep = Transaction(success: [
                .transaction(Transaction(failure: [.transaction(Transaction(success: [forbidden]))]))
            ])
            expectTrue(!tries(deep), "\(forbidden)")
        }
        expectTrue(!tries(Transaction(failure: [.transaction(Transaction(comparisons: [exists]))])))
        expectTrue(tries(Transaction(success: [put("w"), .range(RangeQuery(k))], failure: [put("k", previous: true)])))
    }

    @Test(
        "attaching to or revoking a lease needs write permission on all its keys; listing them needs read"
    )
    func leases() {
        let story = AuthStory.with(
            Self.user, [KeyPermission(.write, KeyRange("a..m")), KeyPermission(.read, KeyRange("b"))])
        let (auth, user) = (story.state.auth, story.principal("u"))
        expectNil(auth.writeError([[0x62], [0x63]], user))
        expectEqual(auth.writeError([[0x62], [0x7A]], user), .permissionDenied)
        expectEqual(auth.writeError([], nil), .userEmpty)
        expectNil(auth.readError(attachedKeys: [[0x62]], user))
        expectEqual(auth.readError(attachedKeys: [[0x62], [0x63]], user), .permissionDenied)
    }

    @Test("a user can read itself and its roles, and root can read all")
    func seeing() {
        let story = AuthStory.with(Self.user, [])
        let (auth, user, root) = (story.state.auth, story.principal("u"), story.principal("root"))
        let (own, other) = (RoleName("role"), RoleName("root"))
        expectTrue(auth.visibilityError(UserName("u"), user) == nil && auth.visibilityError(own, user) == nil)
        expectTrue(
            auth.visibilityError(UserName.root, user) == .permissionDenied
                && auth.visibilityError(other, user) == .permissionDenied)
        expectTrue(auth.visibilityError(UserName("u"), root) == nil && auth.visibilityError(own, root) == nil)
        expectTrue(
            auth.visibilityError(UserName("u"), nil) == .userEmpty && auth.visibilityError(own, nil) == .userEmpty)
        expectTrue(auth.anyUserError(user) == nil && auth.anyUserError(nil) == .userEmpty)
        expectEqual(auth.anyUserError(story.principal("x")), .permissionDenied)
    }

    @Test("registry keys require root, whatever range a permission is on")
    func systemKeyspace() {
        let story = AuthStory.with(Self.user, [KeyPermission(.readWrite, .all)])
        let system = KeyRange.prefix(SystemKeyspace.prefix)
        expectEqual(story.state.auth.readError(system, story.principal("u")), .permissionDenied)
        expectNil(story.state.auth.readError(system, story.principal("root")))
        expectNil(story.state.auth.readError(.all, story.principal("u")))
    }
}

@Suite("Leases and the permissions for their keys") struct LeasePermissionsTests {
    private func attaching(_ key: String, to lease: Int64) -> Command {
        .put(PutOperation(key: Array(key.utf8), value: [1], lease: LeaseID(lease)))
    }

    @Test("a lease gives its user no control over other users' keys")
    func attachedKeys() {
        var story = AuthStory.with("u", [KeyPermission(.readWrite, KeyRange("a..c"))])
        expectEqual(story.send(.grantLease(LeaseID(7), TimeToLive(seconds: 9)), as: "u"), .applied)
        expectEqual(story.apply(.grantLease(LeaseID(8), TimeToLive(seconds: 9))), .denied(.userEmpty))
        expectEqual(story.send(attaching("a", to: 7), as: "u"), .applied)
        expectEqual(story.send(attaching("z", to: 7), as: "u"), .denied(.permissionDenied))
        expectEqual(story.send(attaching("z", to: 7), as: "root"), .applied)
        expectEqual(story.send(attaching("b", to: 7), as: "u"), .denied(.permissionDenied))
        let nested = Transaction(success: [
            .transaction(Transaction(failure: [.put(PutOperation(key: [0x62], value: [], lease: LeaseID(7)))]))
        ])
        expectEqual(story.send(.transaction(nested), as: "u"), .denied(.permissionDenied))
        expectEqual(story.send(.revokeLease(LeaseID(7)), as: "u"), .denied(.permissionDenied))
        expectEqual(story.send(.revokeLease(LeaseID(7)), as: "root"), .applied)
        expectNil(story.state.view.get(Array("z".utf8)))
    }

    @Test(
        "renewing a lease needs write permission on its keys, listing needs read; a holder can renew its lock"
    )
    func renewing() throws {
        let queue = try #require(FencedLockQueue([1]))
        // The permission that taking the lock requires.
        let lock = KeyPermission(.write, KeyRange(key: queue.range.key))
        var story = AuthStory.with("u", [KeyPermission(.readWrite, KeyRange("a..c")), lock])
        for lease in Int64(7)...9 { story.send(.grantLease(LeaseID(lease), TimeToLive(seconds: 9)), as: "u") }
        func mayRenew(_ lease: Int64, _ user: String = "u") -> AuthError? {
            story.state.auth.renewalError(LeaseID(lease), story.state.leases.attached, story.principal(user))
        }
        func mayList(_ user: String = "u") -> AuthError? {
            story.state.auth.leaseListError(story.state.leases.attached, story.principal(user))
        }
        expectEqual(story.send(attaching("a", to: 7), as: "u"), .applied)
        let acquire = RegistryCommand.hold(.acquire(FencedLockRequest(queue, .exclusive, lease: LeaseID(8))))
        story.send(.registry(acquire, nil), as: "u")
        expectEqual(story.state.leases.attached.count(of: LeaseID(8)), 1)
        expectTrue(mayRenew(7) == nil && mayRenew(8) == nil && mayRenew(9) == nil && mayRenew(4_711) == nil)
        expectNil(mayList())
        expectEqual(story.send(attaching("z", to: 9), as: "root"), .applied)
        expectTrue(
            mayRenew(9) == .permissionDenied && mayRenew(9, "root") == nil && mayRenew(7, "nobody") == .permissionDenied
        )
        expectTrue(mayList() == .permissionDenied && mayList("root") == nil)
        let (auth, attached) = (story.state.auth, story.state.leases.attached)
        expectEqual(auth.renewalError(LeaseID(7), attached, nil), .userEmpty)
        expectEqual(auth.leaseListError(attached, nil), .userEmpty)
    }

    @Test("internal commands need no user, and no user can send them")
    func members() {
        var story = AuthStory.with("u", [])
        story.send(.grantLease(LeaseID(7), TimeToLive(seconds: 9)), as: "root")
        for command in [
            .renewLeases([LeaseID(7)]), .stamp, .checkpoint(Checkpoint(round: 0)),
            .compactByItself(Compaction(revision: Revision(1))),
            .pledgeVote(VotePledge(member: 1, nanoseconds: 1)),
            .alarm(AlarmChange(Alarm(member: 1, kind: .noSpace), isRaised: true, isOwn: true)),
        ] as [Command] {
            expectEqual(story.apply(command), .applied, "\(command)")
            let asUser = Command.authorised(story.principal("u"), command).encode()
            expectNil(Command(decoding: asUser), "\(command)")
        }
        let raise = Command.alarm(AlarmChange(Alarm(member: 1, kind: .corrupt), isRaised: true))
        expectEqual(story.send(raise, as: "u"), .denied(.permissionDenied))
        expectEqual(story.send(raise, as: "root"), .applied)
    }
}
