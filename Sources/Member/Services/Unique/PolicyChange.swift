internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC

/// A change of a policy after which values are compared differently. Claims are scanned twice:
/// first to report conflicts early, and again when the namespace is locked, to find the new normalized value of each.
struct PolicyChange {
    /// Maximum number of collisions in a response.
    private static let collisionsMax = 1_000
    /// Maximum number of values whose look-alike forms one entry stores.
    private static let indexedAtOnce = 500

    let name: [UInt8]
    let old: UniqueNamespace
    let new: UniqueNamespace
    let isDryRun: Bool
    /// Bytes that are available for values whose normalized form changes. Nil if a ``PolicyConversion`` changes them, so that they are only counted.
    let moveBytesMax: Int?
    /// The revision at which the namespace was locked; zero before.
    private(set) var standstill = Revision.zero
    /// When the lock was last extended.
    private(set) var standstillSince: Instant?
    var call: Call

    private(set) var claims: [UniqueDefinition.Move] = []
    private(set) var blocks: [UniqueDefinition.Move] = []
    private var moveBytes = 0
    /// The number of claims whose normalized value changes.
    private(set) var moved = 0
    private(set) var collisions: [ClaimMessage] = []
    /// The number of collisions, including those that are not listed.
    private(set) var collisionCount = 0
    /// Whether look-alike forms that are in use would change. They cannot, because the change may be abandoned halfway.
    private(set) var replacesLookalikes = false
    private var tables = Tables()
    private var scan: Scan?

    /// A class, because these may have millions of elements, and a change is copied for each entry.
    private final class Tables {
        /// Claims and blocks that lack their look-alike forms, by their present values.
        var unindexed: [NameForms] = []
        /// For each form that is not the present value of its claim: where that value is in `values`. The key is the form's
        /// hash, or the next free number. With an allocation for each form, growing or freeing the table would stall the member.
        var claimsByForm: [Int: Range<Int>] = [:]
        var values: [UInt8] = []
    }

    private struct Scan {
        var view: StoreView
        var time: UInt64
        var cursor: RangeCursor
        var isOfBlocks = false
    }

    init(
        _ name: [UInt8], from old: UniqueNamespace, to new: UniqueNamespace, isDryRun: Bool, moveBytesMax: Int?,
        _ call: Call
    ) {
        (self.name, self.old, self.new, self.isDryRun) = (name, old, new, isDryRun)
        self.moveBytesMax = moveBytesMax
        self.call = call
    }

    mutating func stoodStill(at revision: Revision, since now: Instant) {
        (standstill, standstillSince) = (revision, now)
    }

    /// Starts a scan of the claims in `view`.
    mutating func begin(_ view: StoreView, at time: UInt64) {
        (claims, blocks, collisions, moveBytes) = ([], [], [], 0)
        (tables, collisionCount, replacesLookalikes, moved) = (Tables(), 0, false, 0)
        tables.claimsByForm.reserveCapacity(view.count(.prefix(ClaimName.claims(in: name))))
        scan = Scan(view: view, time: time, cursor: RangeCursor(reading: .prefix(ClaimName.claims(in: name)), on: view))
    }

    var hasTooManyMoves: Bool {
        let count = claims.count + blocks.count
        return count > UniqueLimits.movesMax || count > 0 && moveBytes > moveBytesMax ?? .max
    }

    /// Scans more keys. Returns true once all have been scanned.
    mutating func advance(keysMax: Int) -> Bool {
        guard var scan, isDryRun || !hasTooManyMoves else { return true }
        let last = scan.cursor.advance(keysMax: keysMax)
        for entry in last?.keyValues ?? scan.cursor.takeKeyValues() { look(at: entry, in: scan) }
        guard last != nil else {
            self.scan = scan
            return false
        }
        if !scan.isOfBlocks, moveBytesMax != nil {
            scan.isOfBlocks = true
            scan.cursor = RangeCursor(reading: .prefix(ClaimName.blocks(in: name)), on: scan.view)
            self.scan = scan
            return false
        }
        (tables.claimsByForm, tables.values) = ([:], [])
        self.scan = nil
        return true
    }

    /// Removes and returns the forms for the next entry; empty if all are stored.
    func takeUnindexed() -> [NameForms] {
        var (names, bytes) = ([NameForms](), 0)
        while names.count < Self.indexedAtOnce, let next = tables.unindexed.last {
            bytes += next.all.reduce(1) { $0 + $1.count + 2 }
            guard names.isEmpty || bytes <= moveBytesMax ?? .max else { break }
            names.append(tables.unindexed.removeLast())
        }
        return names
    }

    private mutating func look(at entry: MVCC.KeyValue, in scan: Scan) {
        if scan.isOfBlocks {
            // For blocks only the normalized value is stored.
            let value = Array(entry.key.dropFirst(ClaimName.blocks(in: name).count))
            guard let next = try? new.policy.forms(of: value) else { return }
            if next.value != value { add(.init(from: value, to: next.value), to: \.blocks) }
            // The entry also sets the forms of a claim of this value, which include those of the block.
            let claim = scan.view.get(ClaimName(name, value).claimKey).flatMap(Claim.init)
            let lookalikes = (claim.flatMap { try? new.policy.forms(of: $0.record.original) } ?? next).lookalikes
            if !lookalikes.isEmpty { tables.unindexed.append(NameForms(value: value, lookalikes: lookalikes)) }
            return
        }
        guard let claim = Claim(entry), !claim.record.isOver(at: scan.time) else { return }
        do throws(NamingPolicy.Failure) {
            let (value, next) = (claim.name.value, try new.policy.forms(of: claim.record.original))
            if next.value != value { moved += 1 }
            if moveBytesMax != nil, next.value != value { add(.init(from: value, to: next.value), to: \.claims) }
            if moveBytesMax != nil, new.policy.steps.contains(.lookalike),
                !isIndexed(claim, as: next.lookalikes, in: scan)
            {
                tables.unindexed.append(NameForms(value: value, lookalikes: next.lookalikes))
                replacesLookalikes = old.policy.steps.contains(.lookalike)
            }
            guard let other = rival(of: claim, next, in: scan) else { return }
            var collision = ClaimMessage(claim)
            collision.value = String(decoding: next.value, as: UTF8.self)
            let isSame = (try? new.policy.normalised(other)) == next.value
            collision.reason =
                "\(isSame ? "would have the same normalized form as" : "looks like") \(String(decoding: other, as: UTF8.self))"
            note(collision)
        } catch {
            var collision = ClaimMessage(claim)
            collision.state = .unfit
            collision.reason = error.reason
            note(collision)
        }
    }

    private func isIndexed(_ claim: Claim, as lookalikes: [[UInt8]], in scan: Scan) -> Bool {
        claim.record.lookalikes == lookalikes
            && lookalikes.allSatisfy { scan.view.get(claim.name.with($0).lookalikeKey)?.value == claim.name.value }
    }

    /// Another claim that would have one of the claim's new forms, as its owner wrote it.
    private func rival(of claim: Claim, _ next: NameForms, in scan: Scan) -> [UInt8]? {
        func original(of value: [UInt8], with form: [UInt8]) -> [UInt8]? {
            guard let record = scan.view.get(claim.name.with(value).claimKey).flatMap(Claim.init)?.record,
                !record.isOver(at: scan.time)
            else { return nil }
            return (try? new.policy.forms(of: record.original))?.all.contains(form) == true ? record.original : nil
        }
        for form in next.all where form != claim.name.value {
            if let holder = original(of: form, with: form) { return holder }
            var key = form.hashValue
            while let place = tables.claimsByForm[key] {
                if let first = original(of: Array(tables.values[place]), with: form) { return first }
                key &+= 1
            }
            tables.claimsByForm[key] = tables.values.count..<tables.values.count + claim.name.value.count
            tables.values += claim.name.value
        }
        return nil
    }

    private mutating func add(
        _ move: UniqueDefinition.Move, to moves: WritableKeyPath<PolicyChange, [UniqueDefinition.Move]>
    ) {
        self[keyPath: moves].append(move)
        // Includes the lengths of both, at most two bytes each.
        moveBytes += move.from.count + move.to.count + 4
    }

    private mutating func note(_ collision: ClaimMessage) {
        collisionCount += 1
        if collisions.count < Self.collisionsMax { collisions.append(collision) }
    }
}
