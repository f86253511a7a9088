internal import Coordination
internal import MVCC

/// The expected owner and block of each value after each committed entry: simple tables, computed from the log.
///
/// It does not know look-alikes, changes of policy, or outcomes in a topic. After those it reads the namespace from the store.
struct ClaimModel {
    private struct Title: Equatable {
        var owner: [UInt8]
        var token: Int64
        var original: [UInt8]
        var metadata: [UInt8]
        var lease = LeaseID.none
        /// Cluster time; 0 for a claim that does not expire.
        var expires: UInt64 = 0
    }

    private struct Block: Equatable {
        /// Cluster time; the maximum for good.
        var until: UInt64
        var formerOwner: [UInt8] = []
    }

    private struct Namespace {
        var rules: UniqueNamespace
        var titles: [[UInt8]: Title] = [:]
        var blocks: [[UInt8]: Block] = [:]
        /// Whether a change of the policy has begun.
        var mayStandStill = false

        var isModelled: Bool { !mayStandStill && !rules.policy.steps.contains(.lookalike) }

        init?(_ name: [UInt8], in view: StoreView, at time: UInt64) {
            guard let stored = view.get(ClaimName.namespaceKey(name)) else { return nil }
            rules = UniqueNamespace(stored.value)
            for claim in view.list(.prefix(ClaimName.claims(in: name))).compactMap(Claim.init) {
                let record = claim.record
                titles[claim.name.value] = Title(
                    owner: record.owner, token: record.token.number, original: record.original,
                    metadata: record.metadata,
                    lease: record.lease, expires: record.expires)
            }
            let prefix = ClaimName.blocks(in: name)
            for stored in view.list(.prefix(prefix)) {
                let block = ClaimBlock(stored.value)
                blocks[Array(stored.key.dropFirst(prefix.count))] = Block(
                    until: block.until == 0 ? .max : block.until, formerOwner: block.formerOwner)
            }
            expire(at: time)
        }

        mutating func expire(at time: UInt64) {
            titles = titles.filter { $0.value.expires == 0 || $0.value.expires > time }
            blocks = blocks.filter { $0.value.until > time }
        }

        mutating func release(_ value: [UInt8], at time: UInt64) {
            guard let title = titles.removeValue(forKey: value), rules.quarantineMilliseconds > 0 else { return }
            let (until, old) = (time + rules.quarantineMilliseconds * 1_000_000, blocks[value])
            blocks[value] = Block(
                until: max(until, old?.until ?? 0),
                formerOwner: old?.formerOwner ?? title.owner == title.owner ? title.owner : [])
        }

        func hasRoom(for owner: [UInt8]) -> Bool {
            rules.claimsPerOwnerMax == 0 || titles.count { $0.value.owner == owner } < rules.claimsPerOwnerMax
        }
    }

    /// What an entry is applied with.
    struct Context {
        var leases: Set<LeaseID>
        var time: UInt64
        var user: UserName
        /// The store after the entry.
        var view: StoreView
    }

    private var namespaces: [[UInt8]: Namespace] = [:]
    /// The last number of each sequence. A new history may jump.
    private var sequences: [[UInt8]: UInt64] = [:]
    private var isFirstHistory = true
    /// How often a value got a new owner.
    private(set) var grants = 0
    /// Whether another claim of its owner leaves a permanent claim as it is.
    var keepsPermanent = false

    init() {}

    init(_ state: CoordinationState) {
        (isFirstHistory, keepsPermanent) = (state.appliedIndex == 0, state.allows(.lastingConfirmations))
        let prefix = ClaimName.namespaceKey([])
        for name in state.view.list(.prefix(prefix)).map({ Array($0.key.dropFirst(prefix.count)) }) {
            var namespace = Namespace(name, in: state.view, at: state.time)
            // A backup may have been made during a change of the policy.
            if namespace?.rules.standsStillUntil ?? 0 > state.time { namespace?.mayStandStill = true }
            namespaces[name] = namespace
        }
    }

    // MARK: The log

    /// Applies a command and returns a violation, if there is one.
    mutating func record(_ command: UniqueCommand, _ outcome: Outcome, _ context: Context) -> RegistryModel.Finding? {
        let isDone = if case .success(.registry) = outcome.result { true } else { false }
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
        case .define(let definition) where isDone:
            let before = namespaces[definition.name]
            namespaces[definition.name] = Namespace(definition.name, in: context.view, at: context.time)
            return check(definition, after: before, context)
        case .standStill(let name, _) where isDone, .index(let name, _, _) where isDone:
            namespaces[name]?.mayStandStill = true
        case .define, .standStill, .index: break
        }
        return nil
    }

    private mutating func read(_ name: [UInt8], _ context: Context) {
        let mayStandStill = namespaces[name]?.mayStandStill ?? false
        namespaces[name] = Namespace(name, in: context.view, at: context.time)
        namespaces[name]?.mayStandStill = mayStandStill
    }

    /// A new policy may give claims other names, and changes nothing else about them.
    private func check(_ definition: UniqueDefinition, after old: Namespace?, _ context: Context) -> RegistryModel
        .Finding?
    {
        var before = old
        before?.expire(at: context.time)
        let (known, now) = (before.map { Array($0.titles.values) } ?? [], namespaces[definition.name])
        guard now?.rules.version == definition.namespace.version + 1, now?.titles.count == known.count,
            now?.titles.values.allSatisfy(known.contains) == true
        else { return (.u3, "changes the policy of \(definition.name.text), and its claims or its version are wrong") }
        return nil
    }

    private mutating func check(_ steps: [ClaimStep], _ outcome: Outcome, _ context: Context) -> RegistryModel.Finding?
    {
        let names = steps.map(\.name.namespace)
        for name in names { namespaces[name]?.expire(at: context.time) }
        var (next, obstacles) = (namespaces, [RegistryError.Code]())
        for step in steps {
            guard var namespace = next[step.name.namespace] else {
                obstacles.append(.notFound)
                continue
            }
            if let obstacle = take(step, in: &namespace, context) {
                obstacles.append(obstacle)
            } else {
                next[step.name.namespace] = namespace
            }
        }
        let obstacle = obstacles.contains(.stalePolicy) ? .stalePolicy : obstacles.first
        let lacksLease = names.contains { name in
            next[name]?.titles.values.contains { $0.lease != .none && !context.leases.contains($0.lease) } == true
        }
        if case .success(.registry) = outcome.result {
            if obstacle != nil || lacksLease {
                let invariant: Invariant =
                    obstacle == nil ? .u4 : obstacle == .notOwner || obstacle == .notFound ? .u2 : .u1
                return (
                    invariant,
                    "does what it must reject as \(obstacle?.name ?? "lease not found"): \(steps.map(\.action))"
                )
            }
            for name in Set(names) {
                grants += next[name]?.titles.count { namespaces[name]?.titles[$0.key]?.token != $0.value.token } ?? 0
            }
            namespaces = next
        } else {
            // An expired claim may still be stored.
            let code = outcome.rejection?.code == .expired ? .notFound : outcome.rejection?.code
            // A change of the policy may have begun in the history before.
            if code == .busy, !isFirstHistory { return nil }
            guard obstacle == nil ? lacksLease && outcome.result == .failure(.leaseNotFound) : code == obstacle else {
                return (.u4, "has the result \(outcome.result), and the model \(obstacle?.name ?? "no error")")
            }
        }
        return names.lazy.compactMap { [self] in compare($0, context.view, at: context.time, .u3) }.first
    }

    /// Returns why the step is rejected.
    private func take(_ step: ClaimStep, in namespace: inout Namespace, _ context: Context) -> RegistryError.Code? {
        let (value, time, rules) = (step.name.value, context.time, namespace.rules)
        guard step.policy == rules.version else { return .stalePolicy }
        func isForeign(_ owner: [UInt8]) -> Bool {
            rules.ownersAreUsers && !context.user.isEmpty && context.user.utf8 != owner
        }
        func set(_ terms: ClaimStep.Terms) {
            namespace.titles[value]?.lease = terms.lease
            namespace.titles[value]?.expires = terms.milliseconds == 0 ? 0 : time + terms.milliseconds * 1_000_000
        }
        let current = namespace.titles[value]
        switch step.action {
        case .confirm, .release, .transfer, .rename:
            guard !isForeign(step.owner) else { return .notOwner }
            guard let current else { return .notFound }
            guard current.owner == step.owner else { return .notOwner }
            guard step.token == 0 || step.token == current.token else { return .staleToken }
        case .claim, .claimFree, .block, .unblock: break
        }
        var next = step
        switch step.action {
        case .claim(let original, let terms, let metadata):
            guard !isForeign(step.owner) else { return .notOwner }
            if let current {
                guard current.owner == step.owner else { return .taken }
                namespace.titles[value]?.original = original
                namespace.titles[value]?.metadata = metadata
                if !keepsPermanent || current.lease != .none || current.expires != 0 { set(terms) }
                return nil
            }
            if let block = namespace.blocks.removeValue(forKey: value), block.formerOwner != step.owner {
                return .quarantined
            }
            guard namespace.hasRoom(for: step.owner), rules.claimsMax == 0 || namespace.titles.count < rules.claimsMax
            else { return .limit }
            namespace.titles[value] = Title(
                owner: step.owner, token: context.view.revision.number, original: original, metadata: metadata)
            set(terms)
        case .claimFree(let others, let terms, let metadata):
            guard
                let free = ([value] + others).first(where: {
                    namespace.titles[$0] == nil && namespace.blocks[$0] == nil
                })
            else { return .taken }
            (next.name.value, next.action) = (free, .claim(original: free, terms, metadata: metadata))
            return take(next, in: &namespace, context)
        case .rename(let other, let original, let terms, let metadata):
            if other != value { namespace.release(value, at: time) }
            (next.name.value, next.action) = (other, .claim(original: original, terms, metadata: metadata))
            return take(next, in: &namespace, context)
        case .confirm(let terms): set(terms)
        case .release: namespace.release(value, at: time)
        case .transfer(let receiver):
            guard receiver != step.owner else { return nil }
            guard !isForeign(receiver) else { return .notOwner }
            guard namespace.hasRoom(for: receiver) else { return .limit }
            namespace.titles[value]?.owner = receiver
            namespace.titles[value]?.token = context.view.revision.number
        case .block(let milliseconds):
            namespace.blocks[value] = Block(until: milliseconds == 0 ? .max : time + milliseconds * 1_000_000)
        case .unblock: guard namespace.blocks.removeValue(forKey: value) != nil else { return .notFound }
        }
        return nil
    }

    /// Whether the value is owned with this token.
    func isOwned(_ name: ClaimName, by token: Int64, at time: UInt64) -> Bool {
        namespaces[name.namespace]?.titles[name.value].map {
            $0.token == token && ($0.expires == 0 || $0.expires > time)
        } ?? false
    }

    /// U4: claims end with their leases.
    mutating func end(_ leases: [LeaseID], _ context: Context) -> RegistryModel.Finding? {
        for name in namespaces.keys.sorted(by: KeyRange.precedes) {
            namespaces[name]?.expire(at: context.time)
            let ended = namespaces[name]?.titles.filter { leases.contains($0.value.lease) }.keys.map(\.self) ?? []
            guard !ended.isEmpty else { continue }
            for value in ended { namespaces[name]?.release(value, at: context.time) }
            if namespaces[name]?.isModelled == false { read(name, context) }
            if let finding = compare(name, context.view, at: context.time, .u4) { return finding }
        }
        return nil
    }

    // MARK: The store

    private func compare(_ name: [UInt8], _ view: StoreView, at time: UInt64, _ invariant: Invariant) -> RegistryModel
        .Finding?
    {
        guard let expected = namespaces[name], let found = Namespace(name, in: view, at: time) else { return nil }
        let values = Set(expected.titles.keys).union(found.titles.keys).union(expected.blocks.keys).union(
            found.blocks.keys)
        for value in values.sorted(by: KeyRange.precedes) {
            if expected.titles[value] != found.titles[value] {
                return (
                    invariant,
                    "leaves \(value.text) with \(found.titles[value] as Any), and not \(expected.titles[value] as Any)"
                )
            }
            if expected.blocks[value] != found.blocks[value] {
                return (
                    .l9,
                    "leaves \(value.text) with \(found.blocks[value] as Any), and not \(expected.blocks[value] as Any)"
                )
            }
        }
        return nil
    }
}
