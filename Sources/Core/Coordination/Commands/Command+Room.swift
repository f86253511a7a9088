public import MVCC

/// Finds commands that make the store larger. All others also work when it is full: deletions, compactions, and whatever releases something.
extension Command {
    public var needsRoom: Bool {
        switch self {
        case .put, .grantLease: true
        case .transaction(let transaction): transaction.hasPuts
        case .registry(let command, let transaction): command.needsRoom || transaction?.hasPuts == true
        case .conditional(_, let command), .authorised(_, let command), .attributed(_, let command): command.needsRoom
        case .deleteRange, .compact, .revokeLease, .breakLease, .operation, .pledgeVote, .renewLeases, .expireLeases,
            .deferLeases,
            .stamp, .timeOfDay, .publish, .raiseFeatureLevel, .alarm, .checkpoint, .compareStates, .compactByItself,
            .auth,
            .migration, .policy:
            false
        }
    }
}

extension RegistryCommand {
    fileprivate var needsRoom: Bool {
        switch self {
        case .hold(.release), .hold(.leave), .hold(.clearElection), .deadline, .topic(.delete), .unique(.remove),
            .unique(.convert), .unique(.resume), .topic(.erase):
            false
        case .hold(.keep(_, _, let milliseconds)): milliseconds > 0
        case .topic(.commit(let commit)): commit.change != .forget
        case .unique(.change(let steps)): steps.contains { $0.action != .release && $0.action != .unblock }
        case .partitions(let command):
            switch command.action {
            case .remove, .release, .leave: false
            case .configure, .update, .join, .succeed, .decide, .propose: true
            }
        case .key, .fence, .hold(.acquire), .hold(.take), .topic(.configure), .topic(.update), .topic(.publish),
            .unique(.submit),
            .unique(.allocate),
            .unique(.define), .unique(.update),
            .unique(.standStill), .unique(.index), .unique(.redefine):
            true
        }
    }
}

extension Transaction {
    /// The puts of both branches, including nested transactions.
    public var putCount: Int { success.reduce(0) { $0 + $1.putCount } + failure.reduce(0) { $0 + $1.putCount } }

    fileprivate var hasPuts: Bool { putCount > 0 }
}

extension Operation {
    fileprivate var putCount: Int {
        switch self {
        case .put: 1
        case .range, .deleteRange: 0
        case .transaction(let nested): nested.putCount
        }
    }
}
