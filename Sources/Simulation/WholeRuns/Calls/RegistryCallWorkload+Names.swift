internal import Coordination
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

extension RegistryCallWorkload {
    func useNames(_ worker: Worker) async throws {
        switch worker.draw(below: 10) {
        case 0..<4:
            var request = ChangeClaimsRequest()
            (request.changes, request.transaction) = (
                (0..<worker.pick([1, 1, 2, 3])).map { _ in drawChange(worker) }, attached(worker)
            )
            for claim in try await worker.client.change(.uniqueChange, request).claims {
                keep(token: "claim/\(claim.namespace)/\(claim.value)=\(claim.token)")
            }
        case 4..<8: try await useLibrary(worker)
        default: try await list(worker)
        }
    }

    private func drawChange(_ worker: Worker) -> ClaimChange {
        var change = draw.claimChange(in: worker.pick(Self.namespaces), worker)
        switch change.action {
        case .claim where worker.happens(oneIn: 3):
            (change.action, change.lease, change.metadata) = (worker.pick([.block, .unblock]), 0, [])
            change.milliseconds = change.action == .block ? worker.pick([300, 1_500]) : 0
        case .claim: break
        default:
            let token = worker.beginWindow().claims(in: change.namespace).last?.first {
                $0.name.value == Array(change.value.lowercased().utf8)
            }?.record.token
            change.token = worker.pick([0, token?.number ?? 0, 1])
        }
        return change
    }

    private func useLibrary(_ worker: Worker) async throws {
        var change = draw.claimChange(in: worker.pick(Self.namespaces), worker)
        let (names, window) = (worker.client.uniqueNames(in: change.namespace), worker.beginWindow())
        let (lease, time) = (
            change.lease == 0 ? nil : Holdfast.LeaseID(change.lease),
            change.milliseconds == 0 ? nil : Duration.milliseconds(change.milliseconds)
        )
        var granted: Holdfast.Claim?
        switch change.action {
        case .claim:
            guard
                case .granted(let claim) = try await names.claim(
                    change.value, for: change.owner, lease: lease, lasting: time, metadata: Value(change.metadata))
            else {
                return worker.expect(in: window, "\(brief(change)) is taken") { _ in
                    window.claims(after: change).contains(nil)
                }
            }
            granted = claim
        case .confirm: granted = try await names.confirm(change.value, of: change.owner, lease: lease, lasting: time)
        case .transfer: granted = try await names.transfer(change.value, from: change.owner, to: change.newOwner)
        case .rename:
            (change.lease, change.milliseconds, change.metadata) = (0, 0, [])
            granted = try await names.rename(change.value, to: change.newValue, of: change.owner)
        default: try await names.release(change.value, of: change.owner)
        }
        worker.expect(in: window, "\(brief(change)) returns \(granted as Any)") { _ in
            window.claims(after: change).contains { $0?.map(\.summary) == [granted?.summary].compactMap { $0 } }
        }
    }

    /// Checks that a list has each claim that existed during the whole call, and only claims that existed at some time
    /// during it.
    private func list(_ worker: Worker) async throws {
        let (namespace, prefix, owner) = (
            worker.pick(Self.namespaces), worker.pick(["", "", "ann"]), worker.pick([nil] + Self.owners)
        )
        let (names, limit, window) = (
            worker.client.uniqueNames(in: namespace), worker.pick([.max, .max, 1, 3]), worker.beginWindow()
        )
        _ = try await names.state(of: worker.pick(Self.values))
        let listed = try await names.list(beginningWith: prefix, of: owner, limit: limit)
        worker.expect(in: window, "the claims of \(owner ?? "all") from \(prefix) are \(listed.map(\.summary))") { _ in
            let moments = window.claims(in: namespace).map { claims in
                Set(
                    claims.filter {
                        $0.name.value.starts(with: prefix.utf8)
                            && $0.record.owner == owner.map { Array($0.utf8) } ?? $0.record.owner
                    }.map(\.summary))
            }
            let (found, values) = (Set(listed.map(\.summary)), listed.map(\.normalized))
            let (some, all) = (
                moments.reduce(Set()) { $0.union($1) }, moments.reduce(moments[0]) { $0.intersection($1) }
            )
            return values == Set(values).sorted() && listed.count <= limit && found.isSubset(of: some)
                && (listed.count == limit || all.isSubset(of: found))
        }
    }
}

extension CallParameters {
    /// A random change of a claim, mostly in the name of its owner.
    func claimChange(in namespace: String, _ worker: Worker) -> ClaimChange {
        var change = ClaimChange()
        (change.namespace, change.value, change.owner) = (
            namespace, worker.pick(RegistryCallWorkload.values), worker.pick(RegistryCallWorkload.owners)
        )
        change.action = worker.pick([.claim, .claim, .claim, .claim, .confirm, .release, .release, .transfer, .rename])
        if change.action != .claim, !worker.happens(oneIn: 5),
            let claims = worker.beginWindow().claims(in: namespace).last, !claims.isEmpty
        {
            let claim = worker.pick(claims)
            (change.value, change.owner) = (
                String(decoding: claim.record.original, as: UTF8.self),
                String(decoding: claim.record.owner, as: UTF8.self)
            )
        }
        if [.claim, .confirm, .rename].contains(change.action) {
            (change.lease, change.milliseconds) = (leaseOrNone(worker), worker.pick([0, 0, 300, 1_500]))
        }
        if change.action == .claim { change.metadata = worker.pick([[], Array(mark().utf8)]) }
        if change.action == .transfer { change.newOwner = worker.pick(RegistryCallWorkload.owners) }
        if change.action == .rename { change.newValue = worker.pick(RegistryCallWorkload.values) }
        return change
    }
}

extension Holdfast.Claim {
    fileprivate var summary: String {
        "\(normalized) \(value) \(owner) \(token.number) \(lease?.number ?? 0) \(metadata)"
    }
}

extension Coordination.Claim {
    fileprivate var summary: String {
        let texts = [name.value, record.original, record.owner, record.metadata].map {
            String(decoding: $0, as: UTF8.self)
        }
        return "\(texts[0]) \(texts[1]) \(texts[2]) \(record.token.number) \(record.lease.rawValue) \(texts[3])"
    }
}
