public import MVCC
internal import Registries

/// Stores the claims and blocks of a namespace under their forms by new steps, a slice in each entry.
///
///     standstill ─► a member finds no conflict ─► the new policy ─► claims ─► blocks ─► the namespace accepts changes again
///     can be abandoned                            cannot; any member goes on with it
///
/// The forms follow from what the owners wrote. So it does no harm to meet a claim or block again under its new form.
public struct PolicyConversion: Hashable, Sendable {
    /// The maximum number of names, and of bytes, in one slice. Its changes then fit into one step of a mirror.
    public static let namesMax = 128
    private static let bytesMax = 32 << 10

    /// The steps by which the claims that are not converted yet are stored.
    public var formerSteps: NamingPolicy.Steps
    fileprivate var isOfBlocks = false
    /// The first value of the next slice.
    fileprivate var next: [UInt8] = []

    init(formerSteps: NamingPolicy.Steps) { self.formerSteps = formerSteps }

    /// Nil if the namespace is not being converted.
    public init?(of namespace: [UInt8], in store: StoreView) {
        guard let stored = store.get(ClaimName.conversionKey(namespace)) else { return nil }
        self.init(stored.value)
    }

    /// The format: former steps · whether the claims are done · next value.
    package init?(_ bytes: [UInt8]) {
        guard bytes.count >= 2 else { return nil }
        (formerSteps, isOfBlocks, next) = (.init(rawValue: bytes[0]), bytes[1] != 0, Array(bytes[2...]))
    }

    fileprivate var encoded: [UInt8] { [formerSteps.rawValue, isOfBlocks ? 1 : 0] + next }

    /// The claims or blocks of the next slice, at least one; and what follows them, nil after the last.
    fileprivate func slice(of namespace: [UInt8], count: Int, in store: StoreView) -> (names: [ClaimName], rest: Self?)
    {
        let prefix = isOfBlocks ? ClaimName.blocks(in: namespace) : ClaimName.claims(in: namespace)
        var (names, bytes, rest) = ([ClaimName](), 0, Self?.none)
        store.scan(KeyRange(key: prefix + next, end: KeyRange.prefix(prefix).end)) { key, value in
            let name = ClaimName(namespace, Array(key.dropFirst(prefix.count)))
            guard names.isEmpty || names.count < min(count, Self.namesMax) && bytes < Self.bytesMax else {
                rest = self
                rest?.next = name.value
                return false
            }
            names.append(name)
            bytes += key.count + value.count
            return true
        }
        return (names, rest)
    }
}

extension ClaimChanges {
    /// Converts one slice. After the last one the namespace accepts changes again.
    mutating func advance(_ conversion: PolicyConversion, by count: Int, of name: [UInt8], _ namespace: UniqueNamespace)
    {
        var (rest, left) = (Optional(conversion), count)
        if !conversion.isOfBlocks {
            let slice = conversion.slice(of: name, count: count, in: registry.store)
            for claim in slice.names { convertClaim(claim, namespace.policy) }
            (rest, left) = (
                slice.rest ?? PolicyConversion([conversion.formerSteps.rawValue, 1]), count - slice.names.count
            )
        }
        if let slice = rest?.isOfBlocks == true ? rest?.slice(of: name, count: left, in: registry.store) : nil {
            for block in slice.names { convertBlock(block, namespace.policy) }
            rest = slice.rest
        }
        var namespace = namespace
        namespace.standsStillUntil = rest == nil ? 0 : .max
        self[ClaimName.conversionKey(name)] = rest.map { Kept(value: $0.encoded) }
        self[ClaimName.namespaceKey(name)] = Kept(value: namespace.encoded)
    }

    /// Its new value may be the old one of another claim, which then moves too.
    private mutating func convertClaim(_ first: ClaimName, _ policy: NamingPolicy) {
        var (name, moving) = (first, [(from: ClaimName, to: ClaimName, record: ClaimRecord)]())
        while var record = claim(name), let forms = try? policy.forms(of: record.original) {
            guard forms.value != name.value || !forms.lookalikes.isEmpty || !record.lookalikes.isEmpty else { break }
            record.lookalikes = forms.lookalikes
            set(name, nil as ClaimRecord?)
            moving.append((name, name.with(forms.value), record))
            name.value = forms.value
        }
        // The member has found no conflict. Even so, no claim may replace another.
        for move in moving.reversed() { set(claim(move.to) == nil ? move.to : move.from, move.record) }
    }

    private mutating func convertBlock(_ name: ClaimName, _ policy: NamingPolicy) {
        let reasons = block(name)?.reasons ?? []
        set(name, ClaimBlock(reasons.filter { policy.forms(of: $0, under: name.value).contains(name.value) }))
        for reason in reasons { add(reason, of: name, policy) }
    }
}
