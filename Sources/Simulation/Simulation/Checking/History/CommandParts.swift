package import Coordination
internal import MVCC

/// A command, separated from the user and the conditions that wrap it in the log.
struct CommandParts {
    private(set) var user = UserName("")
    private(set) var conditions = Conditions()
    private(set) var command: Command

    init(_ nested: Command) {
        command = nested
        if case .attributed(_, let inner) = command { command = inner }
        if case .authorised(let principal, let inner) = command { (user, command) = (principal.user, inner) }
        if case .conditional(let conditions, let inner) = command { (self.conditions, command) = (conditions, inner) }
    }
}

extension Outcome {
    package var rejection: RegistryError? {
        if case .success(.rejected(let rejection)) = result { rejection } else { nil }
    }

    var isOverQuota: Bool { rejection?.isOverQuota == true }

    /// Whether the request ID decided the outcome: a stored result was returned, or the ID was rejected.
    var isDecidedByID: Bool {
        switch rejection?.code {
        case .operationMismatch, .operationForgotten, .operationAbandoned: true
        default: replay != .none
        }
    }

    /// Whether anything was changed that a client can see.
    package var hasEffect: Bool {
        switch result {
        case .success(.grantLease), .success(.revokeLease), .success(.breakLease), .success(.compact): replay == .none
        case .success, .failure: !changes.isEmpty
        }
    }
}
