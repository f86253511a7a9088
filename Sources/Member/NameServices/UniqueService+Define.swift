internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import Protobuf
internal import Reactor
internal import Replica
internal import ServerConfiguration
internal import ServiceCore

/// Namespaces and the changes of their policies.
extension UniqueService {
    struct Standstill {
        var name: [UInt8]
        var version: UInt64
        var call: Call
    }

    /// How often the lock on a namespace is extended: a third of the time after which it ends by itself.
    private static let extensionInterval = Duration.seconds(10)
    /// How many keys are read in one turn before other requests are served.
    private static let keysPerTurn = 4_096
    /// How many keys are read in one turn under a policy with the step `unicode`.
    private static let unicodeKeysPerTurn = 1_024
    private static let policyChangesMax = 8

    /// Call this after a linearizable read.
    func define(_ request: DefineNamespaceRequest, _ call: Call) throws(RequestError) {
        let (requested, name, old) = try target(request.namespace, isDryRun: request.dryRun, call)
        let rules = try requested.rules()
        let next: UniqueNamespace
        do throws(RegistryError) {
            next = try rules.validated(replacing: old?.policy, isExported: request.isExported)
        } catch {
            throw RequestError(.invalidArgument, "holdfast: \(error.reason)")
        }
        if !request.dryRun, let old, next.isRepeated(requested, as: old) {
            var response = DefineNamespaceResponse()
            (response.header, response.version) = (member.header(), old.version)
            return call.respond(response.encoded())
        }
        try change(name, from: old, to: next, by: .define(UniqueDefinition(name, next)), isDryRun: request.dryRun, call)
    }

    /// Call this after a linearizable read. The state machine merges the update, unless the claims must be scanned for
    /// new steps.
    func update(_ request: UpdateNamespaceRequest, _ call: Call) throws(RequestError) {
        let (requested, name, old) = try target(request.namespace, isDryRun: request.dryRun, call)
        let update = try NamespaceUpdate(requested, request)
        let next: UniqueNamespace
        do throws(RegistryError) { next = try update.namespace(after: old) } catch { throw RequestError(error) }
        try change(name, from: old, to: next, by: .update(update), isDryRun: request.dryRun, call)
    }

    /// Checks the permission for the namespace, and reads it.
    private func target(_ requested: NamespaceMessage?, isDryRun: Bool, _ call: Call) throws(RequestError) -> (
        NamespaceMessage, name: [UInt8], UniqueNamespace?
    ) {
        guard let requested else { throw RequestError(.invalidArgument, "holdfast: namespace is required") }
        let name = Array(requested.name.utf8)
        let key = ClaimName.namespaceKey(name)
        if isDryRun {
            try member.requireReadable(KeyRange(key: key), call)
        } else {
            try member.requireWritable([key], call)
        }
        return (requested, name, member.node.state.view.get(key).map { UniqueNamespace($0.value) })
    }

    /// - Parameter command: makes the change if the steps stay.
    private func change(
        _ name: [UInt8], from old: UniqueNamespace?, to next: UniqueNamespace, by command: UniqueCommand,
        isDryRun: Bool, _ call: Call
    ) throws(RequestError) {
        let view = member.node.state.view
        if isDryRun, let old, old.indexesOwners != next.indexesOwners,
            view.count(.prefix(ClaimName.claims(in: name))) + view.count(.prefix(ClaimName.blocks(in: name))) > 0
        {
            throw RequestError(UniqueNamespace.indexIsSettled)
        }
        if let old, old.version == next.version, old.policy.steps != next.policy.steps {
            try member.requireReadable(.prefix(ClaimName.claims(in: name)), call)
            guard !old.isConverting else { throw RequestError(UniqueNamespace.beingChanged) }
            var change = PolicyChange(name, from: old, to: next, isDryRun: isDryRun, call)
            if case .update = command { change.isMerged = true }
            try scan(change)
        } else if isDryRun {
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
            try sweepWaiters.wait(for: name, call) { [unowned self] () throws(RequestError) in
                try member.write(.registry(.unique(command), nil), call)
            }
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

    package func endTurn() {
        sweepWaiters.endTurn()
        guard let isUnicode = policyChanges.first?.new.policy.steps.contains(.unicode) else { return }
        if policyChanges[0].advance(keysMax: member.slice(isUnicode ? Self.unicodeKeysPerTurn : Self.keysPerTurn)) {
            let change = policyChanges.removeFirst()
            do throws(RequestError) {
                try proceed(change)
            } catch {
                change.call.fail(error)
            }
        } else if let place = policyChanges.firstIndex(where: needsExtension) {
            extend(policyChanges.remove(at: place))
        }
        if !policyChanges.isEmpty { member.loop.requestTurn() }
    }

    private func needsExtension(_ change: PolicyChange) -> Bool {
        change.standstillSince.map { member.loop.now - $0 > Self.extensionInterval } == true
    }

    /// Keeps the namespace locked during a long scan.
    private func extend(_ change: PolicyChange) {
        let command = UniqueCommand.index(namespace: change.name, standstill: change.standstill, [])
        do throws(RequestError) {
            try member.write(.registry(.unique(command), nil), change.call) {
                [unowned self] outcome throws(RequestError) in
                _ = try outcome.success()
                var change = change
                change.stoodStill(at: outcome.revision, since: member.loop.now)
                policyChanges.append(change)
                member.loop.requestTurn()
            }
        } catch {
            change.call.fail(error)
        }
    }

    /// Unlocks the namespaces of calls that have ended without a new policy, for example by Ctrl-C or a timeout.
    func endStandstills(of hasEnded: (Call) -> Bool) {
        let ended = standstills.filter { hasEnded($0.call) }
        standstills.removeAll { standstill in ended.contains { $0.call == standstill.call } }
        // The entry that locks the namespace may still be in flight, and this one follows it. If this one is lost, the
        // lock ends by itself.
        for standstill in ended {
            member.propose(.registry(.unique(.resume(namespace: standstill.name, version: standstill.version)), nil))
        }
    }

    private func proceed(_ change: PolicyChange) throws(RequestError) {
        do throws(RequestError) {
            try goOn(change, change.call)
        } catch {
            try giveUp(change, error, change.call)
        }
    }

    /// Continues after the scan of the claims: responds to a dry run, locks the namespace, or puts the new policy in force.
    private func goOn(_ change: PolicyChange, _ call: Call) throws(RequestError) {
        if change.isDryRun {
            var received = DefineNamespaceResponse()
            received.header = member.header()
            received.version = change.old.version
            (received.moved, received.inSlices) = (UInt64(change.moved), true)
            received.collisions = change.collisions
            received.moreCollisions = UInt64(change.collisionCount - change.collisions.count)
            return call.respond(received.encoded())
        }
        if let rejection = change.rejection { throw RequestError(rejection) }
        guard change.standstill > .zero else {
            let command = UniqueCommand.standStill(namespace: change.name, version: change.old.version)
            try member.write(.registry(.unique(command), nil), call) { [unowned self] outcome throws(RequestError) in
                // The namespace may be locked by another call.
                if case .success(.rejected(let rejection)) = outcome.result {
                    standstills.removeAll { $0.call == call }
                    // The client retries, and its update is then merged with the new version.
                    if change.isMerged, rejection.code == .stalePolicy {
                        throw RequestError(UniqueNamespace.beingChanged)
                    }
                }
                _ = try outcome.success()
                var change = change
                change.stoodStill(at: outcome.revision, since: member.loop.now)
                try scan(change)
            }
            guard member.pending[call.requestID.number] != nil else { return }
            return standstills.append(Standstill(name: change.name, version: change.old.version, call: call))
        }
        let definition = UniqueDefinition(change.name, change.new, standstill: change.standstill)
        let command = UniqueCommand.redefine(definition, count: conversions.sliceSize)
        try member.write(.registry(.unique(command), nil), call) {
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
            response.moved = UInt64(change.moved)
            standstills.removeAll { $0.call == call }
            conversions.finish(change.name, call, with: response.encoded())
        }
    }

    /// If the namespace is locked, unlocks it with its old policy before the client gets the error.
    private func giveUp(
        _ change: PolicyChange, _ rejection: RequestError, _ call: Call
    ) throws(RequestError) {
        guard change.standstill > .zero else { throw rejection }
        let same = UniqueDefinition(change.name, change.old, standstill: change.standstill)
        // Unlock without the call's fencing tokens: a stale token may have caused the error, and must not leave the
        // namespace locked.
        let unlock = try member.authorised(.registry(.unique(.define(same)), nil), call)
        try member.propose(unlock, call, .write { _ throws(RequestError) in throw rejection })
    }
}

extension UniqueNamespace {
    /// Whether the same request has created the stored namespace, to which a member has added the step
    /// `ascii-lowercase`. After `EXISTS` the client would mistake that step for a different policy.
    fileprivate func isRepeated(_ request: NamespaceMessage, as stored: Self) -> Bool {
        var same = self
        same.version = stored.version
        return version == 0 && same == stored && policy.steps.contains(.lowercase)
            && !request.steps.contains("ascii-lowercase")
    }
}

extension PolicyChange {
    fileprivate var rejection: RegistryError? {
        guard let first = collisions.first else { return nil }
        return RegistryError(
            .exists, "\(first.original) \(first.reason); a dry run lists all conflicts", current: Int64(collisionCount))
    }
}
