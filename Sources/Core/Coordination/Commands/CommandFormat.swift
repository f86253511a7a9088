/// The format of a command: kind (1 byte) · version of the kind (1 byte) · body.
///
/// Integers are varints. Byte strings follow their length. Flags of one byte determine which optional fields follow.
enum CommandFormat {
    enum Kind: UInt8, CaseIterable {
        case put = 1
        case deleteRange = 2
        case transaction = 3
        case compact = 4
        case publish = 5
        case raiseFeatureLevel = 6
        case grantLease = 7
        case revokeLease = 8
        case renewLeases = 9
        case expireLeases = 10
        case deferLeases = 11
        case stamp = 12
        case alarm = 13
        case checkpoint = 14
        case compareStates = 15
        case compactByItself = 16
        case pledgeVote = 17
        /// Conditions, followed by a complete command of a client.
        case conditional = 18
        case openOperations = 19
        case closeOperations = 20
        case settleOperation = 21
        case migration = 22
        case policy = 23
        /// An origin, followed by a complete command of a client.
        case attributed = 24
        case reclaim = 25
        case timeOfDay = 26
        /// Not a command, but several: see ``CommandBatch``.
        case batch = 27
        case breakLease = 28
        /// A principal, followed by a complete command of a client.
        case authorised = 32
        case authEnable = 33
        case authDisable = 34
        case authAddUser = 35
        case authDeleteUser = 36
        case authChangePassword = 37
        case authGrantRole = 38
        case authRevokeRole = 39
        case authAddRole = 40
        case authDeleteRole = 41
        case authGrantPermission = 42
        case authRevokePermission = 43
        case authAuthenticate = 44
        case authExtendToken = 45
        /// Like ``authorised``, with the key of the principal's certificate (8 bytes).
        case certified = 46
        case revokeCertificate = 47
        case acceptCertificate = 48
        case noteCertificate = 49
        case memberRequest = 50
        /// Requests to registries: a byte that says whether a client's transaction follows at the end, and the request.
        case fence = 64
        case topic = 65
        case hold = 66
        case unique = 67
        case partitions = 68
        /// The same formats, with parts that older releases cannot read.
        case unicodeNames = 69
        case partitionLoad = 70
        case keepLock = 71
        case partitionSuccessor = 72
        case nameRules = 73
        case reclaimKeys = 74
        case topicUpdate = 75
        case consumerJoin = 85
        case batchCommit = 86
        case partitionUpdate = 76
        /// Like ``policy``, this kind does not belong to a registry.
        case quotaUpdate = 77
        case namespaceUpdate = 78
        case oneLock = 79
        case deadline = 80
        case key = 81
        /// Like ``policy``, this kind does not belong to a registry.
        case erase = 82
        case eraseMessage = 83
    }

    enum OperationKind: UInt8 {
        case range = 1
        case put = 2
        case deleteRange = 3
        case transaction = 4
    }

    enum TargetKind: UInt8 {
        case version = 0
        case created = 1
        case modified = 2
        case value = 3
        case lease = 4
    }

    static func version(of kind: Kind) -> UInt8 {
        switch kind {
        case .publish: 2
        case .put, .deleteRange, .transaction, .compact, .raiseFeatureLevel, .grantLease, .revokeLease, .renewLeases,
            .expireLeases, .deferLeases, .stamp, .alarm, .checkpoint, .compareStates, .compactByItself, .pledgeVote,
            .conditional, .openOperations, .closeOperations, .settleOperation, .authorised, .authEnable, .authDisable,
            .authAddUser, .authDeleteUser, .authChangePassword, .authGrantRole, .authRevokeRole, .authAddRole,
            .authDeleteRole, .authGrantPermission, .authRevokePermission, .authAuthenticate, .authExtendToken, .fence,
            .consumerJoin, .batchCommit, .erase, .eraseMessage,
            .topic, .hold, .unique, .partitions, .migration, .policy, .attributed, .reclaim, .timeOfDay, .batch,
            .unicodeNames, .partitionLoad, .keepLock, .partitionSuccessor, .nameRules, .reclaimKeys, .topicUpdate,
            .partitionUpdate, .quotaUpdate, .namespaceUpdate, .breakLease, .oneLock, .deadline, .certified,
            .revokeCertificate, .acceptCertificate, .noteCertificate, .memberRequest, .key:
            1
        }
    }

    /// The feature level that introduced a kind. The kind may be logged once the cluster has that level, because every member then knows it.
    static func featureLevel(of kind: Kind) -> UInt32 {
        switch kind {
        case .put, .deleteRange, .transaction, .compact, .publish, .raiseFeatureLevel, .grantLease, .revokeLease,
            .renewLeases, .expireLeases, .deferLeases, .stamp, .alarm, .checkpoint, .compareStates, .compactByItself,
            .authorised, .authEnable, .authDisable, .authAddUser, .authDeleteUser, .authChangePassword, .authGrantRole,
            .authRevokeRole, .authAddRole, .authDeleteRole, .authGrantPermission, .authRevokePermission,
            .authAuthenticate, .authExtendToken:
            1
        case .pledgeVote, .conditional, .openOperations, .closeOperations, .settleOperation, .fence, .topic, .hold,
            .unique, .partitions:
            2
        case .migration, .policy, .attributed: 4
        case .reclaim, .unicodeNames, .partitionLoad, .timeOfDay, .batch: 5
        case .keepLock, .partitionSuccessor, .reclaimKeys, .nameRules: 6
        case .topicUpdate, .partitionUpdate, .quotaUpdate, .namespaceUpdate: Feature.updates.level
        case .consumerJoin, .batchCommit: Feature.consumerGroups.level
        case .breakLease, .oneLock: Feature.oneLock.level
        case .erase, .eraseMessage: Feature.erasure.level
        case .deadline: Feature.deadlines.level
        case .key: Feature.keyCommands.level
        case .certified, .revokeCertificate, .acceptCertificate, .noteCertificate, .memberRequest:
            Feature.accessRecord.level
        }
    }

    /// The highest level that introduced a kind.
    static let newestKindLevel = Kind.allCases.map(featureLevel).max() ?? Command.firstFeatureLevel

    enum PutFlags {
        static let returnsPrevious: UInt8 = 1
        static let ignoresValue: UInt8 = 2
        static let ignoresLease: UInt8 = 4
        static let hasLease: UInt8 = 8
        static let all: UInt8 = 15
    }

    enum RangeFlags {
        static let serializable: UInt8 = 1
        static let keysOnly: UInt8 = 2
        static let countOnly: UInt8 = 4
        static let hasLimit: UInt8 = 8
        static let hasRevision: UInt8 = 16
        /// Order and target follow.
        static let hasOrdering: UInt8 = 32
        /// The four revision limits follow.
        static let hasFilters: UInt8 = 64
        static let all: UInt8 = 127
    }
}
