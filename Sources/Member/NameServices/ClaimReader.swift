internal import Coordination
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import ServiceCore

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
    /// Cluster time by this member's clock, which advances while no entry is applied. Only for times that are
    /// displayed.
    var now: UInt64 = 0
    /// Lowers the sizes of pages.
    var sliceMax = Int64.max

    /// The keys of all claims in a namespace.
    static func claims(in namespace: String) -> KeyRange { .prefix(ClaimName.claims(in: Array(namespace.utf8))) }

    func find(_ request: FindClaimsRequest) throws(RequestError) -> ClaimsResponse {
        guard request.values.count <= Self.claimsMax else {
            throw RequestError(
                .invalidArgument, "holdfast: a request can look up at most \(Self.claimsMax) values", .split)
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
            var taken = message(claim)
            taken.compared = state.compared
            return taken
        }
        // The keys of a removed namespace are stored until they are swept.
        let key = ClaimName.namespaceKey(forms[0].namespace)
        let existed = if revision > .zero { try get(key, at: revision) != nil } else { true }
        if existed, let kept = try claim(of: value, forms[0], namespace, at: revision) { return taken(kept) }
        // Blocks and look-alikes may still be stored by the former steps.
        guard !namespace.isConverting else { throw RequestError(UniqueNamespace.beingChanged) }
        var admitted: NameForms?
        do throws(RegistryError) {
            admitted = try namespace.forms(of: value, in: name, admitted: true)
        } catch {
            (state.state, state.reason) = (.unfit, error.reason)
        }
        guard existed else { return state }
        if namespace.policy.steps.contains(.lookalike) {
            let other = admitted?.lookalike(in: forms[0].namespace, at: time) { key in
                (try? get(key, at: revision)).map { ($0.value, $0.lease) }
            }
            if let other { return taken(other) }
        }
        let blocks = try blocks(of: forms, namespace, at: revision)
        guard let longest = blocks.max(by: { $0.end < $1.end }) else { return state }
        var blocked = message(longest, under: forms[0])
        blocked.compared = state.compared
        if blocks.contains(where: { $0.formerOwner != longest.formerOwner }) { blocked.owner = "" }
        return blocked
    }

    /// Finds a claim. During a conversion it may still be stored under the former steps, while another claim is stored
    /// under its new form.
    private func claim(of value: String, _ name: ClaimName, _ namespace: UniqueNamespace, at revision: Revision)
        throws(RequestError) -> Claim?
    {
        func live(_ name: ClaimName) throws(RequestError) -> Claim? {
            try get(name.claimKey, at: revision).flatMap(Claim.init).flatMap { $0.record.isOver(at: time) ? nil : $0 }
        }
        guard namespace.isConverting, let conversion = PolicyConversion(of: name.namespace, in: view) else {
            return try live(name)
        }
        for policy in [namespace.policy, NamingPolicy(steps: conversion.formerSteps)] {
            guard let form = try? policy.normalised(Array(value.utf8)), let claim = try live(name.with(form)),
                (try? policy.normalised(claim.record.original)) == form
            else { continue }
            return claim
        }
        return nil
    }

    private func blocks(of names: [ClaimName], _ namespace: UniqueNamespace, at revision: Revision) throws(RequestError)
        -> [ClaimBlock.Reason]
    {
        func read(_ key: [UInt8]) -> [UInt8]? { (try? get(key, at: revision))?.value }
        let forms = NameForms(value: names[0].value, lookalikes: names.dropFirst().map(\.value))
        let found = forms.blocks(in: names[0].namespace, namespace.policy, at: time, read: read) { prefix in
            view.count(.prefix(prefix)) > 0 || revision > .zero && prefix == ClaimName.blocks(in: names[0].namespace)
        }
        // A claim would be rejected, too.
        return found ?? [ClaimBlock.Reason(until: max(time, now) + 1)]
    }

    private func remaining(until end: UInt64) -> UInt64 {
        end == 0 ? 0 : max((end - min(end, max(time, now))) / 1_000_000, 1)
    }

    private func message(_ claim: Claim) -> ClaimMessage {
        var message = ClaimMessage(claim)
        message.remainingMilliseconds = remaining(until: claim.record.expires)
        return message
    }

    private func message(_ reason: ClaimBlock.Reason, under name: ClaimName) -> ClaimMessage {
        var message = ClaimMessage()
        (message.state, message.reason) = (.blocked, reason.text(at: max(time, now)))
        message.namespace = String(decoding: name.namespace, as: UTF8.self)
        message.value = String(decoding: name.value, as: UTF8.self)
        let isNamed = !reason.name.isEmpty && !ClaimName.isHidden(reason.name)
        message.original = String(decoding: isNamed ? reason.name : name.value, as: UTF8.self)
        message.owner =
            ClaimName.isHidden(reason.formerOwner) ? "" : String(decoding: reason.formerOwner, as: UTF8.self)
        (message.endsMilliseconds, message.remainingMilliseconds) = (
            reason.until / 1_000_000, remaining(until: reason.until)
        )
        return message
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
        let (name, revision) = (Array(request.namespace.utf8), Revision(request.revision))
        let stored = try get(ClaimName.namespaceKey(name), at: revision)
        let namespace = if let stored { UniqueNamespace(stored.value) } else { try self.namespace(request.namespace) }
        let owner = Array(request.owner.utf8)
        // A claim that moves could be listed twice, or not at all.
        guard !namespace.isConverting else { throw RequestError(UniqueNamespace.beingChanged) }
        guard owner.isEmpty || namespace.indexesOwners || request.blocks else {
            throw RequestError(
                .failedPrecondition, "holdfast: listing by owner requires a namespace with indexes_owners")
        }
        let base =
            request.blocks
            ? ClaimName.blocks(in: name)
            : owner.isEmpty ? ClaimName.claims(in: name) : ClaimName.owned(by: owner, in: name)
        var range = KeyRange.prefix(base + Array(request.prefix.utf8))
        if request.blocks, request.prefix.isEmpty { range.end = ClaimName.hiddenBlocks(in: name) }
        if !request.after.isEmpty {
            let next = base + Array(request.after.utf8) + [0]
            if KeyRange.precedes(range.key, next) { range.key = next }
        }
        let limit = min(request.limit > 0 ? request.limit : .max, Self.claimsMax, sliceMax)
        var response = ClaimsResponse()
        response.listsBlocks = request.blocks
        guard stored != nil else { return response }
        var last: [UInt8]?
        // Expired claims leave room in the response.
        var left = min(Self.keysMax, sliceMax)
        try scan(range, at: revision) { entry throws(RequestError) in
            if let last, response.claims.count >= limit || left <= 0 {
                response.next = String(decoding: last, as: UTF8.self)
                return false
            }
            let listed = ClaimName(name, Array(entry.key.dropFirst(base.count)))
            (last, left) = (listed.value, left - 1)
            if request.blocks {
                response.claims += blocks(in: entry.value, under: listed, namespace.policy, of: owner)
            } else if let claim = try (owner.isEmpty ? entry : get(listed.claimKey, at: revision)).flatMap(Claim.init),
                !claim.record.isOver(at: time)
            {
                response.claims.append(message(claim))
            }
            return true
        }
        return response
    }

    /// Lists each under its normalized value, and not under its look-alike forms.
    private func blocks(in stored: [UInt8], under name: ClaimName, _ policy: NamingPolicy, of owner: [UInt8])
        -> [ClaimMessage]
    {
        ClaimBlock(stored).reasons(at: time).filter {
            (owner.isEmpty || $0.formerOwner == owner) && policy.forms(of: $0, under: name.value)[0] == name.value
        }.map { message($0, under: name) }
    }

    /// Visits keys until `goesOn` returns false. A query with a limit would visit all keys of an old revision, to count them.
    private func scan(_ range: KeyRange, at revision: Revision, _ goesOn: (MVCC.KeyValue) throws(RequestError) -> Bool)
        throws(RequestError)
    {
        var cursor: RangeCursor
        do throws(StoreError) {
            cursor = try RangeCursor(RangeQuery(range, revision: revision), on: view)
        } catch {
            throw RequestError(error)
        }
        while true {
            let end = cursor.advance(keysMax: 64)
            for entry in end?.keyValues ?? cursor.takeKeyValues() where try !goesOn(entry) { return }
            if end != nil { return }
        }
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
            namespace.claims = UInt64(clamping: ClaimName.countClaims(in: name, of: view, at: time))
            response.namespaces.append(namespace)
        }
        return response
    }
}
