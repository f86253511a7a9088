internal import Coordination
internal import Determinism
internal import MVCC

/// A client that claims, renames, transfers and releases values of a small set, and tries to release values that others own.
struct ClaimUser: RegistryUser {
    static let namespace = Array("names".utf8)
    static let names = (0..<5).map { ClaimName(namespace, [UInt8(ascii: "a") + UInt8($0)]) }
    /// The version of the namespace's first definition.
    private static let policy: UInt64 = 1

    /// What limits the client's claim to a value.
    private enum Title {
        /// The claim ends with the client's lease.
        case lease
        /// The claim is permanent or expires at a cluster time.
        case other
    }

    private let index: Int
    private let owner: [UInt8]
    private let others: [[UInt8]]
    /// Whether the client knows that the namespace exists.
    private var isDefined = false
    private var titles: [ClaimName: Title] = [:]
    /// The claims that it gets if its current request succeeds.
    private var hopes: [ClaimName: Title] = [:]
    /// The last claim that it got, with its token.
    private var latest: Claim?
    private var writes: UInt64 = 0

    init(index: Int, of count: Int) {
        self.index = index
        owner = Self.owner(index)
        others = (0..<count).filter { $0 != index }.map(Self.owner)
    }

    private static func owner(_ index: Int) -> [UInt8] { Array("client \(index + 1)".utf8) }

    /// ``heldResources`` lists only claims that depend on the lease: the client may have forgotten that it gave away another one.
    var needsLease: Bool { true }

    var heldResources: [HeldResource] {
        titles.filter { $0.value == .lease }.map { HeldResource(name: "value \($0.key)", invariant: .u1) }
            .sorted { $0.name < $1.name }
    }

    // MARK: Actions

    mutating func act(_ clientView: RegistryClientView, _ random: inout SplitMix64) -> RegistryClientAction? {
        hopes = [:]
        guard isDefined else {
            let namespace = UniqueNamespace(indexesOwners: true)
            return .request(.registry(.unique(.define(UniqueDefinition(Self.namespace, namespace))), nil))
        }
        if let latest, clientView.hasOverslept || random.draw(below: 6) == 0 { return write(under: latest) }
        if clientView.hasOverslept { return request([giveUp(random.pick(Self.names))]) }
        guard let lease = clientView.lease else { return nil }
        let name = random.pick(Self.names)
        let owned = titles.keys.sorted { $0.value.lexicographicallyPrecedes($1.value) }
        switch random.draw(below: 100) {
        case 0..<40: return request([claim(name, lease, &random)])
        case ..<50:
            // Either both claims succeed or neither.
            let other = random.pick(Self.names)
            return request([claim(name, lease, &random)] + (other == name ? [] : [claim(other, lease, &random)]))
        case ..<65:
            guard let old = owned.first else { return request([claim(name, lease, &random)]) }
            titles[old] = nil
            let terms = terms(of: name, lease, &random)
            return request([step(old, .rename(to: name.value, original: name.value, terms, metadata: []))])
        case ..<72:
            guard let given = owned.last, !others.isEmpty else { return request([giveUp(name)]) }
            titles[given] = nil
            return request([step(given, .transfer(to: random.pick(others)))])
        case ..<90: return request([giveUp(owned.first ?? name)])
        // A value that another client may own.
        case ..<94: return request([giveUp(name)])
        case ..<97: return .endLease
        default: return .oversleep
        }
    }

    /// Writes a key with the fencing token of a claim that the client may have lost.
    private mutating func write(under claim: Claim) -> RegistryClientAction {
        writes += 1
        return .request(
            .put(
                PutOperation(
                    key: RegistryWorkload.keyPrefix + claim.name.value, value: RegistryWorkload.value(of: index, writes)
                )),
            fences: [Fence(.claim(claim.name), token: claim.record.token.number)])
    }

    private func request(_ steps: [ClaimStep]) -> RegistryClientAction {
        .request(.registry(.unique(.change(steps)), nil))
    }

    private func step(_ name: ClaimName, _ action: ClaimStep.Action) -> ClaimStep {
        ClaimStep(name, policy: Self.policy, owner: owner, action)
    }

    private mutating func giveUp(_ name: ClaimName) -> ClaimStep {
        titles[name] = nil
        return step(name, .release)
    }

    private mutating func claim(_ name: ClaimName, _ lease: LeaseID, _ random: inout SplitMix64) -> ClaimStep {
        titles[name] = nil
        return step(name, .claim(original: name.value, terms(of: name, lease, &random), metadata: []))
    }

    /// Mostly for as long as the lease exists; otherwise for a short time or permanently.
    private mutating func terms(
        of name: ClaimName, _ lease: LeaseID, _ random: inout SplitMix64
    ) -> ClaimStep.Terms {
        let dice = random.draw(below: 10)
        hopes[name] = dice < 7 ? .lease : .other
        return switch dice {
        case 0..<7: ClaimStep.Terms(lease: lease)
        case 7, 8: ClaimStep.Terms(milliseconds: 400)
        default: ClaimStep.Terms()
        }
    }

    // MARK: Results

    mutating func learn(_ outcome: Outcome?) {
        defer { hopes = [:] }
        switch outcome?.result {
        case .success(.registry(let result)):
            if case .unique(.namespace)? = result.result { isDefined = true }
            if case .unique(.claims(let claims))? = result.result {
                latest = claims.last ?? latest
                // A rename keeps the end of a reservation, also if it adds a lease.
                for claim in claims where claim.record.expires != 0 { hopes[claim.name] = .other }
            }
            titles.merge(hopes) { $1 }
        case .success(.rejected(let rejection)): if rejection.code == .exists { isDefined = true }
        default: break
        }
    }

    mutating func loseLease() {
        titles = titles.filter { $0.value != .lease }
        hopes = hopes.filter { $0.value != .lease }
    }
}
