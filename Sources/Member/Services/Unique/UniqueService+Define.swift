internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
internal import ServerConfiguration

/// Namespaces and the changes of their policies.
extension UniqueService {
    /// How many keys are read in one turn before other requests are served.
    private static let keysPerTurn = 4_096
    /// The same for a policy with the step `unicode`.
    private static let unicodeKeysPerTurn = 1_024
    private static let policyChangesMax = 8
    /// Bytes of the log entry that changes a policy, without the values that change.
    private static let definitionBytesMax = UniqueLimits.reservedBytesMax + 4_096

    /// Requires a linearizable read before.
    @_optimize(none)
    func define(_ request: DefineNamespaceRequest, _ call: Call) throws(RequestError) {
        guard let requested = request.namespace else {
            throw RequestError(.invalidArgument, "holdfast: namespace is required")
        }
        let (name, next) = (Array(requested.name.utf8), try requested.namespace())
        let view = member.node.state.view
        let key = ClaimName.namespaceKey(name)
        if request.dryRun {
            try member.requireReadable(KeyRange(key: key), call)
        } else {
            try member.requireWritable([key], call)
        }
        let old = view.get(key).map { UniqueNamespace($0.value) }
        if let old, old.version == next.version, old.policy.steps != next.policy.steps {
            try member.requireReadable(.prefix(ClaimName.claims(in: name)), call)
            let isUnicode = next.policy.steps.contains(.unicode)
            // Otherwise the namespace would be locked for a change that cannot be logged.
            guard request.dryRun || !isUnicode || member.node.state.allows(.unicodeNames)
            else {
                throw RequestError(
                    .failedPrecondition,
                    "holdfast: the step unicode needs feature level \(Feature.unicodeNames.level): run `holdfast upgrade finish`"
                )
            }
            let definitionBytes = Self.definitionBytesMax + (isUnicode ? UniqueLimits.reservedFormsBytesMax : 0)
            let change = PolicyChange(
                name, from: old, to: next, isDryRun: request.dryRun,
                moveBytesMax: member.settings.requestBytesMax - definitionBytes, call)
            try scan(change)
        } else if request.dryRun {
            let version = old?.version ?? 0
            guard version == next.version else {
                throw RequestError(
                    RegistryError(
                        .stalePolicy, "the namespace has version \(version) of its policy, not \(next.version)",
                        current: Int64(clamping: version)))
            }
            var response = DefineNamespaceResponse()
            response.header = member.header()
            response.version = version
            call.respond(response.encoded())
        } else {
            try member.write(.registry(.unique(.define(UniqueDefinition(name, next))), nil), call)
        }
    }

    /// Starts a scan of the present claims.
    private func scan(_ change: PolicyChange) throws(RequestError) {
        let state = member.node.state
        // Clients wait for a namespace that is locked, so its change is never rejected here.
        guard policyChanges.count < Self.policyChangesMax || change.standstill > .zero else {
            throw RequestError(EtcdError.tooManyRequests)
        }
        var change = change
        change.begin(state.view, at: state.time)
        policyChanges.append(change)
        member.loop.requestTurn()
    }

    func endTurn() {
        guard let isUnicode = policyChanges.first?.new.policy.steps.contains(.unicode) else { return }
        if policyChanges[0].advance(keysMax: member.slice(isUnicode ? Self.unicodeKeysPerTurn : Self.keysPerTurn)) {
            let change = policyChanges.removeFirst()
            do throws(RequestError) {
                try proceed(change)
            } catch {
                change.call.fail(error)
            }
        }
        if !policyChanges.isEmpty { member.loop.requestTurn() }
    }

    private func proceed(_ change: PolicyChange) throws(RequestError) {
        do throws(RequestError) {
            try goOn(change, change.call)
        } catch {
            try giveUp(change, error, change.call)
        }
    }

    /// Continues after the scan of the claims: responds to a dry run, locks the namespace, stores look-alike forms, or puts the new policy in force.
    private func goOn(_ change: PolicyChange, _ call: Call) throws(RequestError) {
        if change.isDryRun {
            var received = DefineNamespaceResponse()
            received.header = member.header()
            received.version = change.old.version
            received.moved = UInt64(change.claims.count)
            received.collisions = change.collisions
            received.moreCollisions = UInt64(change.collisionCount - change.collisions.count)
            return call.respond(received.encoded())
        }
        if let rejection = change.rejection { throw RequestError(rejection) }
        guard change.standstill > .zero else {
            let command = UniqueCommand.standStill(namespace: change.name, version: change.old.version)
            return try member.write(.registry(.unique(command), nil), call) {
                [unowned self] outcome throws(RequestError) in
                _ = try outcome.success()
                var change = change
                change.stoodStill(at: outcome.revision)
                try scan(change)
            }
        }
        let forms = change.takeUnindexed()
        guard forms.isEmpty else {
            let command = UniqueCommand.index(namespace: change.name, standstill: change.standstill, forms)
            return try member.write(.registry(.unique(command), nil), call) {
                [unowned self] outcome throws(RequestError) in
                do throws(RequestError) { _ = try outcome.success() } catch { return try giveUp(change, error, call) }
                var change = change
                change.stoodStill(at: outcome.revision)
                try proceed(change)
            }
        }
        let definition = UniqueDefinition(
            change.name, change.new, standstill: change.standstill, claims: change.claims, blocks: change.blocks)
        try member.write(.registry(.unique(.define(definition)), nil), call) {
            [unowned self] outcome throws(RequestError) in
            if case .success(.rejected(let rejection)) = outcome.result, rejection.code == .staleToken {
                return try giveUp(change, RequestError(rejection), call)
            }
            guard case .registry(let result) = try outcome.success(),
                case .unique(.namespace(let version)) = result.result
            else { return try member.respond(outcome, call) }
            var response = DefineNamespaceResponse()
            response.header = member.header(outcome.revision)
            response.version = version
            response.moved = UInt64(change.claims.count)
            call.respond(response.encoded())
        }
    }

    /// If the namespace is locked, unlocks it with its old policy before the client gets the error.
    private func giveUp(
        _ change: PolicyChange, _ rejection: RequestError, _ call: Call
    ) throws(RequestError) {
        guard change.standstill > .zero else { throw rejection }
        let same = UniqueDefinition(change.name, change.old, standstill: change.standstill)
        // Without the call's tokens: a stale one may be the reason, and must not leave the namespace locked.
        let unlock = try member.authorised(.registry(.unique(.define(same)), nil), call)
        try member.propose(unlock, call, .write { _ throws(RequestError) in throw rejection })
    }
}

extension PolicyChange {
    @_optimize(none)
    fileprivate var rejection: RegistryError? {
        if hasTooManyMoves {
            return RegistryError(
                .limit,
                "the new policy would change the normalized form of too many values at once (the limit is \(UniqueLimits.movesMax)), or of values that are too long",
                current: Int64(UniqueLimits.movesMax))
        }
        if replacesLookalikes {
            return RegistryError(
                .policyRejected,
                "the look-alike forms of claims would change: first change the steps without lookalike, then add it again"
            )
        }
        guard let first = collisions.first else { return nil }
        return RegistryError(
            .exists, "\(first.original) \(first.reason); a dry run lists all conflicts", current: Int64(collisionCount))
    }
}
