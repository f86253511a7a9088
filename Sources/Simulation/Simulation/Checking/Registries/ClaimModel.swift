internal import Coordination
internal import MVCC

/// Gives the committed entries to a ``NameModel`` for each namespace, and compares its results and its tables with
/// those of the store.
///
/// The model does not know the email steps, outcomes in a topic, erased blocks, or how earlier releases store the
/// blocks of look-alikes. After an entry that involves one of these, the namespace is reloaded from the store.
struct ClaimModel {
    private struct Namespace {
        var stored: UniqueNamespace
        var model: NameModel
        /// Whether an earlier release stored a block only in its normalised form, without the name.
        var hasUnnamedBlocks = false
        var hasErasedBlocks = false

        var isModelled: Bool {
            let steps = stored.policy.steps
            return !steps.contains(.email) && !hasErasedBlocks && !(stored.isConverting && hasUnnamedBlocks)
                && !(steps.contains(.lookalike) && hasUnnamedBlocks)
        }

        init?(_ name: [UInt8], in view: StoreView, at time: UInt64) {
            guard let value = view.get(ClaimName.namespaceKey(name))?.value else { return nil }
            stored = UniqueNamespace(value)
            model = NameModel(NameModel.Rules(stored))
            model.claims = view.list(.prefix(ClaimName.claims(in: name))).compactMap(Claim.init).map(\.record).map {
                NameModel.Claim(
                    name: $0.original, owner: $0.owner, token: $0.token.number, lease: $0.lease.rawValue,
                    end: $0.expires == 0 ? .max : $0.expires, metadata: $0.metadata)
            }
            let prefix = ClaimName.blocks(in: name)
            for key in view.list(.prefix(prefix)) {
                hasErasedBlocks = hasErasedBlocks || key.key.starts(with: ClaimName.hiddenBlocks(in: name))
                for reason in ClaimBlock(key.value).reasons(at: time) {
                    hasUnnamedBlocks = hasUnnamedBlocks || reason.name.isEmpty
                    let name = reason.name.isEmpty ? Array(key.key.dropFirst(prefix.count)) : reason.name
                    model.blocks.append(NameModel.Block(name: name, owner: reason.formerOwner, end: reason.end))
                }
            }
            model.pass(to: time)
        }

        /// When the last block ends, for each name and former owner.
        var ends: [[[UInt8]]: UInt64] {
            Dictionary(
                model.blocks.map { ([model.rules.spelling.same($0.name) ?? $0.name, $0.owner], $0.end) },
                uniquingKeysWith: max)
        }
    }

    /// The context in which an entry is applied.
    struct Context {
        var leases: Set<LeaseID>
        var time: UInt64
        var user: UserName
        /// The store after the entry.
        var view: StoreView
    }

    private var namespaces: [[UInt8]: Namespace] = [:]
    /// The last number of each sequence. Numbers may jump after a restore or takeover.
    private var sequences: [[UInt8]: UInt64] = [:]
    private var isFirstHistory = true
    /// The highest version of each namespace, also of those that were removed.
    private var versions: [[UInt8]: UInt64] = [:]

    init() {}

    init(_ state: CoordinationState) {
        isFirstHistory = state.appliedIndex == 0
        let prefix = ClaimName.namespaceKey([])
        for name in state.view.list(.prefix(prefix)).map({ Array($0.key.dropFirst(prefix.count)) }) {
            namespaces[name] = Namespace(name, in: state.view, at: state.time)
        }
    }

    // MARK: The log

    /// Applies a command and returns a violation, if there is one.
    mutating func record(_ command: UniqueCommand, _ outcome: Outcome, _ context: Context) -> RegistryModel.Finding? {
        let isDone = if case .success(.registry) = outcome.result { true } else { false }
        for name in namespaces.keys { namespaces[name]?.model.pass(to: context.time) }
        switch command {
        case .change(let steps) where steps.allSatisfy({ namespaces[$0.name.namespace]?.isModelled != false }):
            return check(steps, outcome, context)
        case .change(let steps), .submit(let steps, _): for step in steps { read(step.name.namespace, context) }
        case .allocate(let sequence, let count):
            guard case .success(.registry(let result)) = outcome.result,
                case .unique(.allocated(let first))? = result.result
            else { break }
            let last = sequences.updateValue(first + count - 1, forKey: sequence) ?? (isFirstHistory ? 0 : first - 1)
            if first != last + 1 { return (.k6, "allocates \(first) after \(last)") }
        case .define(let definition) where isDone, .redefine(let definition, _) where isDone:
            return check(definition, context)
        case .update(let update) where isDone:
            let old = namespaces[update.name]?.stored
            guard var next = context.view.get(ClaimName.namespaceKey(update.name)).map({ UniqueNamespace($0.value) }),
                Self.rules(of: next).allSatisfy({ rule, value in
                    value
                        == Self.rules(of: update.named.contains(rule) ? update.values : old ?? UniqueNamespace())[rule]
                })
            else { return (.u3, "gives \(update.name.text) other rules than the update names") }
            next.version = old?.version ?? 0
            return check(UniqueDefinition(update.name, next), context)
        case .standStill(let name, _) where isDone, .resume(let name, _), .convert(let name, _):
            return compare(name, context, .u3)
        case .index(let name, _, _) where isDone: read(name, context)
        case .remove(let name, let isForced):
            let isRight =
                namespaces[name].map { isForced || $0.model.claims.isEmpty && $0.model.blocks.isEmpty } ?? false
            // The removal may be rejected because it would have to read too many expired blocks.
            if outcome.rejection?.code == .busy, !isForced, context.view.count(.prefix(ClaimName.blocks(in: name))) > 1
            {
                break
            }
            read(name, context)
            let isLeft = !context.view.kept(.prefix(ClaimName.claims(in: name))).isEmpty || namespaces[name] != nil
            if isDone != isRight || isDone && isLeft {
                return (.u3, "has the wrong result for the removal of \(name.text)")
            }
        case .define, .update, .redefine, .standStill, .index: break
        }
        return nil
    }

    /// The rules that an update either keeps or replaces as a whole, as text.
    private static func rules(of namespace: UniqueNamespace) -> [NamespaceUpdate.Rule: String] {
        let policy = namespace.policy
        return [
            .allowed: policy.allowed.text, .bytesMin: "\(policy.bytesMin)", .bytesMax: "\(policy.bytesMax)",
            .claimsMax: "\(namespace.claimsMax)", .claimsPerOwnerMax: "\(namespace.claimsPerOwnerMax)",
            .quarantine: "\(namespace.quarantineMilliseconds)", .hidesOwners: "\(namespace.hidesOwners)",
            .ownersAreUsers: "\(namespace.ownersAreUsers)", .indexesOwners: "\(namespace.indexesOwners)",
        ]
    }

    private mutating func read(_ name: [UInt8], _ context: Context) {
        namespaces[name] = Namespace(name, in: context.view, at: context.time)
    }

    /// A new policy may store claims under other values, and changes nothing else about them.
    private mutating func check(_ definition: UniqueDefinition, _ context: Context) -> RegistryModel.Finding? {
        let (name, next) = (definition.name, definition.namespace)
        defer { versions[name] = namespaces[name]?.stored.version }
        for kind in ClaimIndexes.kinds where namespaces[name] == nil {
            let prefix = "unique/\(kind)\(String(decoding: name, as: UTF8.self))/"
            guard let key = context.view.list(registry: prefix).first?.key else { continue }
            return (.u3, "creates \(name.text) with \(key.text) of a removed namespace")
        }
        if next.policy.steps.contains(.email) || namespaces[name] == nil { read(name, context) }
        do {
            try namespaces[name]?.model.change(to: NameModel.Rules(next))
        } catch {
            return (.u1, "changes the policy of \(name.text) although two claims collide")
        }
        // If blocks are moved by their normalised forms, only the claims can be compared.
        let movesByForms = !definition.claims.isEmpty
        if movesByForms { namespaces[name]?.hasUnnamedBlocks = true }
        if let finding = compare(name, context, .u3, comparesBlocks: namespaces[name]?.hasUnnamedBlocks == false) {
            return finding
        }
        let version = namespaces[name]?.stored.version ?? 0
        let isRight = next.version == 0 ? version > versions[name] ?? 0 : version == next.version + 1
        return isRight ? nil : (.u3, "gives \(name.text) the version \(version)")
    }

    private mutating func check(_ steps: [ClaimStep], _ outcome: Outcome, _ context: Context) -> RegistryModel.Finding?
    {
        var (next, obstacles, passing) = (namespaces, [String](), [String]())
        for step in steps {
            guard var namespace = next[step.name.namespace] else {
                obstacles.append("NOT_FOUND")
                continue
            }
            if let code = step.passingRejection(by: namespace.stored, at: context.time) { passing.append(code) }
            namespace.model.user = context.user.utf8
            switch namespace.model.apply([NameModel.Change(step)], token: context.view.revision.number) {
            case .success: next[step.name.namespace] = namespace
            case .failure(let rejection): obstacles.append(rejection.rawValue)
            }
        }
        let (names, obstacle) = (
            Set(steps.map(\.name.namespace)).sorted(by: KeyRange.precedes), (passing + obstacles).first
        )
        let lacksLease = names.contains { name in
            next[name]?.model.claims.contains { $0.lease != 0 && !context.leases.contains(LeaseID($0.lease)) } == true
        }
        if case .success(.registry) = outcome.result {
            if obstacle != nil || lacksLease {
                let invariant: Invariant =
                    obstacle == nil ? .u4 : obstacle == "NOT_OWNER" || obstacle == "NOT_FOUND" ? .u2 : .u1
                return (invariant, "does what it must reject as \(obstacle ?? "lease not found"): \(steps.map(\.text))")
            }
            namespaces = next
        } else {
            // An expired claim may still be stored.
            let code = outcome.rejection?.code == .expired ? .notFound : outcome.rejection?.code
            guard obstacle == nil ? lacksLease && outcome.result == .failure(.leaseNotFound) : code?.name == obstacle
            else {
                return (
                    .u4,
                    "has the result \(outcome.result) for \(steps.map(\.text)), and the model \(obstacle ?? "no error")"
                )
            }
        }
        for name in names { if let finding = compare(name, context, .u3) { return finding } }
        return nil
    }

    /// Whether the value is owned with this token.
    func isOwned(_ name: ClaimName, by token: Int64, at time: UInt64) -> Bool {
        guard let namespace = namespaces[name.namespace] else { return false }
        return namespace.model.claims.contains { claim in
            claim.token == token && claim.end > time
                && (try? namespace.stored.policy.normalised(claim.name)) == name.value
        }
    }

    /// U4: a sweep deletes only what has ended.
    mutating func compareAll(_ context: Context) -> RegistryModel.Finding? {
        for name in namespaces.keys.sorted(by: KeyRange.precedes) {
            namespaces[name]?.model.pass(to: context.time)
            if let finding = compare(name, context, .u4) { return finding }
        }
        return nil
    }

    /// U4: claims end with their leases.
    mutating func end(_ leases: [LeaseID], _ context: Context) -> RegistryModel.Finding? {
        for name in namespaces.keys.sorted(by: KeyRange.precedes) {
            namespaces[name]?.model.pass(to: context.time)
            guard namespaces[name]?.model.claims.contains(where: { leases.contains(LeaseID($0.lease)) }) == true else {
                continue
            }
            let isConverting = namespaces[name]?.stored.isConverting == true
            namespaces[name]?.model.isConverting = isConverting
            for lease in leases { namespaces[name]?.model.end(lease: lease.rawValue) }
            namespaces[name]?.model.isConverting = false
            if let finding = compare(name, context, .u4) { return finding }
        }
        return nil
    }

    // MARK: The store

    /// Compares a namespace with the store. The model keeps its own tables as far as possible, rather than reloading
    /// them.
    private mutating func compare(
        _ name: [UInt8], _ context: Context, _ invariant: Invariant, comparesBlocks: Bool = true
    )
        -> RegistryModel.Finding?
    {
        guard let expected = namespaces[name],
            var found = Namespace(name, in: context.view, at: context.time)
        else { return nil }
        let wrong = Set(expected.model.claims).symmetricDifference(found.model.claims)
        if !wrong.isEmpty || expected.model.claims.count != found.model.claims.count {
            return (
                invariant, "differs from the model in the claims \(wrong.map { "\($0.name.text): \($0)" }.sorted())"
            )
        }
        if comparesBlocks, expected.isModelled, found.isModelled {
            let (ends, others) = (expected.ends, found.ends)
            if let key = Set(ends.keys).union(others.keys).filter({ ends[$0] != others[$0] }).min(by: {
                $0[0].text < $1[0].text
            }) {
                return (.l9, "blocks \(key.map(\.text)) until \(others[key] ?? 0), and not until \(ends[key] ?? 0)")
            }
            found.model = expected.model
        }
        namespaces[name] = found
        return nil
    }
}

extension NameModel.Rules {
    fileprivate init(_ namespace: UniqueNamespace) {
        self.init()
        let policy = namespace.policy
        spelling.steps = Set(NamingPolicy.Steps.named.filter { policy.steps.contains($0.step) }.map(\.name))
        (reserved, bytesMin) = (policy.reserved.split(separator: UInt8(ascii: "\n")).map(Array.init), policy.bytesMin)
        (claimsMax, claimsPerOwnerMax) = (
            Int(clamping: namespace.claimsMax), Int(clamping: namespace.claimsPerOwnerMax)
        )
        (quarantine, ownersAreUsers) = (namespace.quarantineMilliseconds * 1_000_000, namespace.ownersAreUsers)
    }
}

extension NameModel.Change {
    fileprivate init(_ step: ClaimStep) {
        self.init(.release, step.name.value, step.owner)
        token = step.token
        var given = (terms: ClaimStep.Terms(), metadata: [UInt8]())
        switch step.action {
        case .claim(let original, let terms, let metadata):
            (action, name, given) = (step.options.contains(.restores) ? .restore : .claim, original, (terms, metadata))
        case .claimFree(let others, let terms, let metadata): (action, given) = (.claimFree(others), (terms, metadata))
        case .rename(_, let original, let terms, let metadata):
            (action, given) = (.rename(to: original), (terms, metadata))
        case .confirm(let terms): (action, given.terms) = (.confirm, terms)
        case .release: break
        case .transfer(let receiver): action = .transfer(to: receiver)
        case .block(let milliseconds): (action, owner, given.terms.milliseconds) = (.block, [], milliseconds)
        case .blockAsWritten(let original, let milliseconds):
            (action, name, given.terms.milliseconds) = (.block, original, milliseconds)
        case .unblock: action = .unblock
        }
        (lease, time) = (given.terms.lease.rawValue, given.terms.milliseconds * 1_000_000)
        metadata = given.metadata.isEmpty && !step.options.contains(.replacesMetadata) ? nil : given.metadata
    }
}

extension ClaimStep {
    fileprivate var text: String { "\(name) of \(owner.text): \(action)" }

    /// The code of a temporary rejection: the step was prepared for another policy, or the policy is being changed.
    fileprivate func passingRejection(by namespace: UniqueNamespace, at time: UInt64) -> String? {
        guard policy == namespace.version else { return "STALE_POLICY" }
        return switch action {
        case .confirm, .release, .transfer, .unblock: namespace.isConverting ? "BUSY" : nil
        default: namespace.standsStillUntil > time ? "BUSY" : nil
        }
    }
}
