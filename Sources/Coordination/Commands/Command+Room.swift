internal import MVCC

/// Finds commands that make the store larger. All others also work when it is full: deletions, compactions, and whatever releases something.
extension Command {
    public var needsRoom: Bool {
        switch self {
        case .put, .grantLease: true
        case .transaction(let transaction): transaction.hasPuts
        case .registry(let command, let transaction): command.needsRoom || transaction?.hasPuts == true
        case .conditional(_, let command), .authorised(_, let command), .attributed(_, let command): command.needsRoom
        case .deleteRange, .compact, .revokeLease, .operation, .pledgeVote, .renewLeases, .expireLeases, .deferLeases,
            .stamp, .publish, .raiseFeatureLevel, .alarm, .checkpoint, .compareStates, .compactByItself, .auth,
            .migration, .policy:
            false
        }
    }
}

extension RegistryCommand {
    fileprivate var needsRoom: Bool {
        switch self {
        case .hold(.release), .topic(.delete): false
        case .topic(.commit(let commit)): commit.change != .forget
        case .unique(.change(let steps)): steps.contains { $0.action != .release && $0.action != .unblock }
        case .partitions(let command):
            switch command.action {
            case .remove, .release, .leave: false
            case .configure, .join, .decide: true
            }
        case .fence, .hold(.acquire), .topic(.configure), .topic(.publish), .unique(.submit), .unique(.allocate),
            .unique(.define),
            .unique(.standStill):
            true
        }
    }
}

extension Transaction {
    /// Whether any branch writes, including nested transactions.
    fileprivate var hasPuts: Bool { (success + failure).contains(where: \.isPut) }
}

extension Operation {
    fileprivate var isPut: Bool {
        switch self {
        case .put: true
        case .range, .deleteRange: false
        case .transaction(let nested): nested.hasPuts
        }
    }
}
