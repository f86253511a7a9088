internal import Bytes
internal import Coordination
internal import MVCC

/// Log entries as seeds: commands of every kind.
enum CommandSeeds {
    /// Short logs, each complete from its first entry.
    static let stories: [[Command]] = [
        keys, leases, topics + fences, claims, partitions, users, members, migration, mirror, policies,
        operations, nameRules, updates, certificates,
        Array((keys + leases + topics + claims + partitions + users).prefix(60)),
    ]

    private static func text(_ text: String) -> [UInt8] { Array(text.utf8) }
    private static let key = text("key")
    private static let lease = LeaseID(7)
    private static let second = TimeToLive(seconds: 1)

    private static let keys: [Command] = [
        .put(PutOperation(key: key, value: text("value"))),
        .put(PutOperation(key: text("kez"), value: text("2"), returnsPrevious: true)),
        .transaction(
            Transaction(
                comparisons: [Comparison(KeyRange(key: key), .equal, .modified(Revision(2)))],
                success: [.put(PutOperation(key: key, value: [])), .range(RangeQuery(.all))],
                failure: [.deleteRange(DeleteRangeOperation(.all)), .transaction(Transaction())])),
        .deleteRange(DeleteRangeOperation(KeyRange(key: key, end: text("kf")), returnsPrevious: true)),
        .compact(Compaction(revision: Revision(3), physical: true)),
        .put(PutOperation(key: key, value: text("3"))),
        .compactByItself(Compaction(revision: Revision(4))), .stamp, .timeOfDay(TimeOfDay(epoch: 1 << 60, random: 7)),
    ]

    private static let leases: [Command] = [
        .grantLease(lease, second), .put(PutOperation(key: text("leased"), value: [], lease: lease)),
        .renewLeases([lease, LeaseID(8)]),
        .deferLeases(
            LeaseGracePeriod(term: 1, leases: [.init(grant: LeaseGrant(lease, generation: 1), deadline: 1 << 40)])),
        .expireLeases(LeaseExpiry(term: 1, grants: [LeaseGrant(lease, generation: 1)])), .grantLease(lease, second),
        .revokeLease(lease),
    ]

    private static let migration: [Command] = {
        let put = KeyValue(key: key, value: key, created: Revision(2), modified: Revision(4), version: 2, lease: lease)
        let deletion = KeyValue(key: text("gone"), modified: Revision(5))
        let steps: [MigrationStep] = [
            .restart(compacted: Revision(3)),
            .add([StoredVersion(put, order: 0), StoredVersion(deletion, order: 1)], completing: Revision(5)),
            .compact(Revision(4)), .tables(MigrationTables(leases: [.init(lease, second)], auth: AuthStore()).encode()),
            .finish(at: Revision(5), leaseGrace: second), .abort,
        ]
        return [.migration(.claim(source: 9))]
            + zip(1..., steps).map { .migration(.step(attempt: 1, number: UInt64($0), $1)) }
    }()

    private static let mirror: [Command] = {
        func version(_ key: [UInt8], at number: Int64, order: UInt32) -> StoredVersion {
            let revision = Revision(number)
            return StoredVersion(
                KeyValue(key: key, value: key, created: revision, modified: revision, version: 1), order: order)
        }
        let report = MigrationStep.report(MirrorReport(prefix: [], sourceRevision: Revision(6), lagMilliseconds: 20))
        let steps: [MigrationStep] = [
            report, .restart(compacted: Revision(4)),
            .mirror(
                [version(key, at: 2, order: 0), version(SystemKeyspace.prefix + key, at: 2, order: 1)],
                completing: Revision(4)),
            report, .mirror([version(key, at: 5, order: 0)], completing: Revision(4)),
        ]
        return [.migration(.claim(source: 9))]
            + zip(1..., steps).map { .migration(.step(attempt: 1, number: UInt64($0), $1)) } + [
                .migration(.takeOver(source: 9))
            ]
    }()

    private static let topics: [Command] = {
        guard let topic = Topic(text("orders")) else { return [] }
        return [
            .registry(.topic(.configure(topic, TopicRetention(messages: 2, bytes: 100, milliseconds: 1_000))), nil),
            .registry(.topic(.publish(topic, [key, [], text("third")])), nil),
            .registry(.topic(.publish(topic, [key])), Transaction(success: [.put(PutOperation(key: key, value: []))])),
            .registry(.topic(.erase(topic, offset: 2)), nil), .registry(.topic(.delete(topic)), nil),
            .policy(.erase(ErasureCommand(through: Revision(2), erasesAudit: true))),
            .registry(.deadline(.due(.erasure)), nil),
        ]
    }()

    private static let fences: [Command] = [
        .registry(.fence(FenceAdvance(resource: text("disk"), token: 5)), nil),
        .conditional(
            Conditions(operation: .named(text("order"), expires: nil)),
            .registry(.key(KeyCommand(text("stock"), .add(-1, within: -5...5))), nil)),
        .registry(.key(KeyCommand(text("stock"), .put(text("3"), LeaseID(99), second))), nil),
        .grantLease(lease, second),
        FencedLockQueue(text("jobs")).map {
            .registry(.hold(.acquire(FencedLockRequest($0, .exclusive, lease: lease, label: text("me")))), nil)
        } ?? .stamp,
        FencedLockQueue(text("jobs")).map { .registry(.hold(.keep($0, token: 3, milliseconds: 500)), nil) } ?? .stamp,
        FencedLockQueue(text("jobs")).map { .registry(.hold(.release($0, token: 3)), nil) } ?? .stamp,
        FencedLockQueue(text("jobs")).map { .registry(.hold(.take(LockTake([.lock($0)], lease: lease))), nil) }
            ?? .stamp,
        .put(PutOperation(key: EtcdLockQueue(text("jobs")).key(of: lease), value: [], lease: lease)),
        .registry(.hold(.leave(LockLeave([.election(EtcdLockQueue(text("jobs")))], token: 5))), nil),
        .breakLease(lease), .registry(.deadline(.finishRecovery), nil),
        .conditional(
            Conditions(fences: [Fence(.lease(lease), token: 1)]), .put(PutOperation(key: key, value: text("fenced")))),
    ]

    private static let claims: [Command] = {
        let namespace = text("email")
        let name = ClaimName(namespace, text("ann@example.org"))
        let define = UniqueDefinition(
            namespace, UniqueNamespace(version: 0, policy: NamingPolicy(steps: [.trim], allowed: [], reserved: [])))
        let people = UniqueNamespace(policy: NamingPolicy(steps: [.unicode, .lookalike], reserved: text("root")))
        var lookalike = ClaimStep(
            ClaimName(text("people"), text("a1")), policy: 1, owner: text("ann"),
            .claim(original: text("A1"), .init(), metadata: []))
        lookalike.lookalikes = [text("al")]
        let forms = NameForms(value: text("a1"), lookalikes: lookalike.lookalikes)
        func change(_ action: ClaimStep.Action) -> Command {
            .registry(.unique(.change([ClaimStep(name, policy: 1, owner: text("ann"), action)])), nil)
        }
        return [
            .registry(.unique(.define(define)), nil), change(.claim(original: name.value, .init(), metadata: [])),
            change(.confirm(.init())), change(.block(milliseconds: 10)), change(.release),
            .registry(.unique(.allocate(sequence: text("invoices"), count: 3)), nil),
            .registry(.unique(.standStill(namespace: namespace, version: 1)), nil),
            .registry(.unique(.define(UniqueDefinition(text("people"), people))), nil),
            .registry(.unique(.change([lookalike])), nil),
            .registry(.unique(.index(namespace: text("people"), standstill: Revision(9), [forms])), nil),
        ]
    }()

    private static let nameRules: [Command] = {
        let name = ClaimName(text("n"), text("A"))
        let next = UniqueNamespace(version: 1, policy: NamingPolicy(steps: .lowercase))
        let block = ClaimStep(name, policy: 1, owner: [], .blockAsWritten(original: name.value, milliseconds: 0))
        let commands: [UniqueCommand] = [
            .define(UniqueDefinition(name.namespace, UniqueNamespace())), .change([block]),
            .standStill(namespace: name.namespace, version: 1),
            .redefine(UniqueDefinition(name.namespace, next, standstill: Revision(4)), count: 1),
            .convert(namespace: name.namespace, count: 1), .remove(namespace: name.namespace, isForced: false),
        ]
        return [.raiseFeatureLevel(6)] + commands.map { .registry(.unique($0), nil) }
    }()

    private static let partitions: [Command] = {
        func ask(_ action: PartitionCommand.Action) -> Command {
            PartitionCommand(text("workers"), action).map { .registry(.partitions($0), nil) } ?? .stamp
        }
        var byLoad = PartitionSettings(partitions: 8)
        (byLoad.assignor, byLoad.splits) = (.load, true)
        return [
            ask(.configure(PartitionSettings(partitions: 8))), .grantLease(LeaseID(1), second),
            ask(.join(PartitionMember(name: text("a")), LeaseID(1))), .grantLease(LeaseID(2), second),
            ask(.join(PartitionMember(name: text("b")), LeaseID(2))),
            ask(.succeed(PartitionMember(name: text("a")), LeaseID(2))),
            ask(.release(member: Revision(3), [PartitionGrant(0, epoch: Revision(3))])),
            ask(.leave(member: Revision(3))), ask(.decide(PartitionDecision(.approve, plan: 1))), ask(.remove),
            ask(.configure(byLoad)),
        ]
    }()

    private static let users: [Command] = {
        let (root, ann) = (UserName("root"), UserName("ann"))
        let reader = RoleName("reader")
        return [
            .auth(.addUser(root, .password(hash: text("x")))), .auth(.addRole(.root)),
            .auth(.grantRole(.root, to: root)),
            .auth(.addUser(ann, .password(hash: text("y")))), .auth(.addRole(reader)),
            .auth(.grantPermission(KeyPermission(.read, KeyRange(key: key, end: text("kf"))), to: reader)),
            .auth(.grantRole(reader, to: ann)), .auth(.enable),
            .auth(.authenticate(ann, checkedAt: AuthRevision(9), .init(digest: SHA256.of(key), lifetime: 1 << 40))),
            .auth(.extendToken(SHA256.of(key))), .authorised(Principal(ann, at: AuthRevision(9)), keys[0]),
            .authorised(Principal(root, at: AuthRevision(9)), keys[0]),
            .authorised(Principal(root, at: AuthRevision(9)), .auth(.changePassword(ann, hash: text("z")))),
            .authorised(Principal(root, at: AuthRevision(9)), .auth(.disable)),
            .auth(.revokePermission(KeyRange(key: key, end: text("kf")), from: reader)),
            .auth(.revokeRole(reader, from: ann)), .auth(.deleteRole(reader)), .auth(.deleteUser(ann)),
        ]
    }()

    private static let certificates: [Command] = {
        let ann = UserName("ann")
        let certificate = UserCertificate(of: ann, keyHash: [1], CertificateValidity(begins: 1, ends: 1 << 33))
        return [
            .auth(.addUser(ann, .noPassword)), .auth(.deleteUser(ann)), .auth(.addUser(ann, .noPassword)),
            .auth(.acceptCertificate(certificate)), .auth(.noteCertificate(certificate)),
            .authorised(Principal(ann, at: AuthRevision(5), certificateKey: certificate.key), keys[0]),
            .auth(.revokeCertificate(certificate)), .policy(.memberRequest(text("remove the member 1"))),
        ]
    }()

    private static let updates: [Command] = {
        // Creates a group of two partitions, drains a, clears the pins, and ends the drain of b.
        let update = PartitionUpdate([10, 5, 8, 2, 66, 1, 97, 18, 4, 112, 105, 110, 115, 34, 1, 98])
        guard let topic = Topic(text("orders")), let group = update.flatMap({ PartitionCommand(key, .update($0)) })
        else { return [] }
        var quota = QuotaUpdate(.prefix(text("ke")))
        (quota.keys, quota.bytes) = (2, 0)
        return [
            .registry(.topic(.update(topic, TopicUpdate(messages: 3, bytes: 0))), nil),
            .registry(.partitions(group), nil), .policy(.updateQuota(quota)),
            .registry(.unique(.update(NamespaceUpdate(key, [.claimsMax], of: UniqueNamespace(claimsMax: 2)))), nil),
        ]
    }()

    private static let policies: [Command] = {
        var audit = AuditSettings(prefix: text("k"), milliseconds: 1_000, bytes: 400)
        audit.keepsValues = true
        var (prefix, user) = (Quota(.prefix(text("ke"))), Quota(.user(text("ann"))))
        (prefix.keys, prefix.bytes, user.watchers) = (1, 20, 2)
        let origin = WriteOrigin(member: 1, unixMilliseconds: 2, address: "127.0.0.1:3", certificate: "app")
        return [
            .policy(.audit(audit)), .policy(.quota(prefix)), .policy(.quota(user)), .attributed(origin, keys[0]),
            .policy(.reclaim(.clear(.fences, of: UserName("a")))), .policy(.reclaim(.clear(.sequences, of: nil))),
            .policy(.reclaim(.clientIDs(bytesKept: 100))), .policy(.reclaim(.registryHistory(before: Revision(2)))),
            .policy(.reclaim(.clear(.requestIDs, of: UserName("ann")))), .policy(.reclaim(.clear(.audit, of: nil))),
        ]
            + keys
    }()

    private static let members: [Command] = [
        .publish(
            MemberAttributes(
                id: 1, incarnation: MemberIncarnation(storeID: 2, number: 3, nonce: 4), name: "a",
                clientURLs: ["http://127.0.0.1:2379"], featureLevel: 2, version: "3.7.0")),
        .raiseFeatureLevel(2), .pledgeVote(VotePledge(member: 1, nanoseconds: 1_000_000)),
        .alarm(AlarmChange(Alarm(member: 1, kind: .noSpace), isRaised: true, isOwn: true)),
        .put(PutOperation(key: key, value: [])),
        .alarm(AlarmChange(Alarm(member: 1, kind: .noSpace), isRaised: false, isOwn: false)),
        .checkpoint(Checkpoint(round: 1, key: [], bytes: 100)),
        .compareStates(
            CheckpointResult(
                index: 3, voters: 3, values: [.init(member: 1, hash: 2), .init(member: 2, hash: 3)], others: [])),
    ]

    private static let operations: [Command] = [
        .operation(.open),
        .conditional(Conditions(operation: .issued(client: 1, sequence: 1), digest: 5), keys[0]),
        .conditional(Conditions(operation: .issued(client: 1, sequence: 1), digest: 5), keys[0]),
        .conditional(Conditions(operation: .named(text("once"), expires: 1 << 50), digest: 6), keys[1]),
        .operation(.settle(.issued(client: 1, sequence: 2))),
        .operation(.settle(.named(text("once"), expires: 1 << 50))),
        .operation(.close(client: 1)),
    ]
}
