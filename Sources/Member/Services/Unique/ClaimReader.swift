internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC

/// Reads the uniqueness registry in one state.
struct ClaimReader {
    /// Maximum number of claims in one response.
    private static let claimsMax: Int64 = 1_000
    /// Maximum number of namespaces in one response: each may have thousands of bytes of reserved words.
    private static let namespacesMax: Int64 = 100
    /// Maximum number of keys that are read for one list. Any number of expired claims may still be stored.
    private static let keysMax: Int64 = 4_096

    let view: StoreView
    /// Cluster time in nanoseconds.
    let time: UInt64
    /// Lowers the sizes of pages.
    var sliceMax = Int64.max

    /// The keys of all claims in a namespace.
    static func claims(in namespace: String) -> KeyRange { .prefix(ClaimName.claims(in: Array(namespace.utf8))) }

    func find(_ request: FindClaimsRequest) throws(RequestError) -> ClaimsResponse {
        guard request.values.count <= Self.claimsMax else {
            throw RequestError(.invalidArgument, "holdfast: a request can look up at most \(Self.claimsMax) values")
        }
        let namespace = try self.namespace(request.namespace)
        var response = ClaimsResponse()
        for value in request.values {
            response.claims.append(
                try state(of: value, in: request.namespace, namespace, at: Revision(request.revision)))
        }
        return response
    }

    private func namespace(_ name: String) throws(RequestError) -> UniqueNamespace {
        do throws(RegistryError) {
            return try UniqueNamespace.find(name, in: view)
        } catch {
            throw RequestError(error)
        }
    }

    private func state(
        of value: String, in name: String, _ namespace: UniqueNamespace, at revision: Revision
    ) throws(RequestError) -> ClaimMessage {
        var state = ClaimMessage()
        state.namespace = name
        do throws(RegistryError) {
            let forms = try namespace.forms(of: value, in: name, admitted: false)
            state.compared = forms.all.map { String(decoding: $0, as: UTF8.self) }
            state.value = state.compared[0]
        } catch {
            (state.state, state.reason) = (.unfit, error.reason)
            return state
        }
        let forms = state.compared.map { ClaimName(Array(name.utf8), Array($0.utf8)) }
        func taken(_ claim: Claim) -> ClaimMessage {
            var taken = ClaimMessage(claim)
            taken.compared = state.compared
            return taken
        }
        if let kept = try get(forms[0].claimKey, at: revision).flatMap(Claim.init), !kept.record.isOver(at: time) {
            return taken(kept)
        }
        var admitted: NameForms?
        do throws(RegistryError) {
            admitted = try namespace.forms(of: value, in: name, admitted: true)
        } catch {
            (state.state, state.reason) = (.unfit, error.reason)
        }
        if namespace.policy.steps.contains(.lookalike) {
            let other = admitted?.lookalike(in: forms[0].namespace, at: time) { key in
                (try? get(key, at: revision)).map { ($0.value, $0.lease) }
            }
            if let other { return taken(other) }
        }
        for form in forms {
            guard let block = try get(form.blockKey, at: revision).map({ ClaimBlock($0.value) }),
                !block.isOver(at: time)
            else { continue }
            (state.state, state.reason, state.endsMilliseconds) = (.blocked, "", block.until / 1_000_000)
            break
        }
        return state
    }

    private func get(_ key: [UInt8], at revision: Revision) throws(RequestError) -> MVCC.KeyValue? {
        guard revision > .zero else { return view.get(key) }
        do throws(StoreError) {
            return try view.range(RangeQuery(KeyRange(key: key), revision: revision)).keyValues.first
        } catch {
            throw RequestError(error)
        }
    }

    func list(_ request: ListClaimsRequest) throws(RequestError) -> ClaimsResponse {
        let namespace = try self.namespace(request.namespace)
        let name = Array(request.namespace.utf8)
        let owner = Array(request.owner.utf8)
        guard owner.isEmpty || namespace.indexesOwners else {
            throw RequestError(
                .failedPrecondition, "holdfast: listing by owner requires a namespace with indexes_owners")
        }
        let base = owner.isEmpty ? ClaimName.claims(in: name) : ClaimName.owned(by: owner, in: name)
        var range = KeyRange.prefix(base + Array(request.prefix.utf8))
        if !request.after.isEmpty {
            let next = base + Array(request.after.utf8) + [0]
            if KeyRange.precedes(range.key, next) { range.key = next }
        }
        let limit = min(request.limit > 0 ? request.limit : .max, Self.claimsMax, sliceMax)
        var response = ClaimsResponse()
        var left = min(Self.keysMax, sliceMax)
        repeat {
            // Expired claims leave room in the response.
            let query = RangeQuery(range, limit: min(limit - Int64(response.claims.count), left))
            guard let found = try? view.range(query), let last = found.keyValues.last?.key else { break }
            left -= Int64(found.keyValues.count)
            response.next = found.more ? String(decoding: last.dropFirst(base.count), as: UTF8.self) : ""
            range.key = last + [0]
            for entry in found.keyValues {
                let claimed = ClaimName(name, Array(entry.key.dropFirst(base.count)))
                let kept = owner.isEmpty ? entry : view.get(claimed.claimKey)
                guard let claim = kept.flatMap(Claim.init), !claim.record.isOver(at: time) else { continue }
                response.claims.append(ClaimMessage(claim))
            }
        } while !response.next.isEmpty && response.claims.count < limit && left > 0
        return response
    }

    /// The keys of the requested namespaces.
    static func range(of request: NamespacesRequest) -> KeyRange {
        let key = ClaimName.namespaceKey(Array(request.name.utf8))
        guard request.name.isEmpty else { return KeyRange(key: key) }
        return KeyRange(
            key: request.after.isEmpty ? key : key + request.after.utf8 + [0], end: KeyRange.prefix(key).end)
    }

    /// - Parameter ranges: in ascending order.
    func namespaces(in ranges: [KeyRange]) -> NamespacesResponse {
        let most = Int(min(Self.namespacesMax, sliceMax))
        var found: [MVCC.KeyValue] = []
        for range in ranges where found.count <= most {
            found += (try? view.range(RangeQuery(range, limit: Int64(most + 1 - found.count))))?.keyValues ?? []
        }
        var response = NamespacesResponse()
        response.more = found.count > most
        for entry in found.prefix(most) {
            let name = Array(entry.key.dropFirst(ClaimName.namespaceKey([]).count))
            var namespace = NamespaceMessage(name, UniqueNamespace(entry.value))
            let claims = try? view.range(RangeQuery(.prefix(ClaimName.claims(in: name)), countOnly: true))
            namespace.claims = UInt64(claims?.count ?? 0)
            response.namespaces.append(namespace)
        }
        return response
    }
}

extension ClaimMessage {
    init(_ claim: Claim) {
        self.init()
        state = .taken
        namespace = String(decoding: claim.name.namespace, as: UTF8.self)
        value = String(decoding: claim.name.value, as: UTF8.self)
        token = claim.record.token.number
        endsMilliseconds = claim.record.expires / 1_000_000
        original = String(decoding: claim.record.original, as: UTF8.self)
        owner = String(decoding: claim.record.owner, as: UTF8.self)
        lease = claim.record.lease.rawValue
        metadata = claim.record.metadata
    }
}
