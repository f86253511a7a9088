internal import Bytes
internal import Coordination
internal import Determinism
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC
internal import ServiceCore

/// A change of a policy after which values are compared differently. Claims are scanned twice:
/// first to report conflicts early, and again when the namespace is locked, to be sure that there are none.
/// A ``PolicyConversion`` then gives them their new forms.
struct PolicyChange {
    /// Maximum number of collisions in a response.
    private static let collisionsMax = 1_000

    let name: [UInt8]
    let old: UniqueNamespace
    let new: UniqueNamespace
    let isDryRun: Bool
    /// Whether the member has computed `new` by merging an update into `old`, so that the client has given no version.
    var isMerged = false
    /// The revision at which the namespace was locked; zero before.
    private(set) var standstill = Revision.zero
    /// When the lock was last extended.
    private(set) var standstillSince: Instant?
    var call: Call

    /// The number of claims whose normalized value changes.
    private(set) var moved = 0
    private(set) var collisions: [ClaimMessage] = []
    /// The number of collisions, including those that are not listed.
    private(set) var collisionCount = 0
    private var tables = Tables()
    private var scan: Scan?

    /// A class, because these may have millions of elements, and a change is copied for each entry.
    private final class Tables {
        /// For each form that is not the present value of its claim: where that value is in `values`. The key is the form's
        /// hash, or the next free number. With an allocation for each form, growing or freeing the table would stall the member.
        var claimsByForm: [Int: Range<Int>] = [:]
        var values: [UInt8] = []
    }

    private struct Scan {
        var view: StoreView
        var time: UInt64
        var cursor: RangeCursor
    }

    init(_ name: [UInt8], from old: UniqueNamespace, to new: UniqueNamespace, isDryRun: Bool, _ call: Call) {
        (self.name, self.old, self.new, self.isDryRun) = (name, old, new, isDryRun)
        self.call = call
    }

    mutating func stoodStill(at revision: Revision, since now: Instant) {
        (standstill, standstillSince) = (revision, now)
    }

    /// Starts a scan of the claims in `view`.
    mutating func begin(_ view: StoreView, at time: UInt64) {
        (tables, collisions, collisionCount, moved) = (Tables(), [], 0, 0)
        tables.claimsByForm.reserveCapacity(view.count(.prefix(ClaimName.claims(in: name))))
        scan = Scan(view: view, time: time, cursor: RangeCursor(reading: .prefix(ClaimName.claims(in: name)), on: view))
    }

    /// Scans more keys. Returns true once all have been scanned.
    mutating func advance(keysMax: Int) -> Bool {
        guard var scan else { return true }
        let last = scan.cursor.advance(keysMax: keysMax)
        for entry in last?.keyValues ?? scan.cursor.takeKeyValues() { look(at: entry, in: scan) }
        guard last != nil else {
            self.scan = scan
            return false
        }
        (tables.claimsByForm, tables.values) = ([:], [])
        self.scan = nil
        return true
    }

    private mutating func look(at entry: MVCC.KeyValue, in scan: Scan) {
        guard let claim = Claim(entry), !claim.record.isOver(at: scan.time) else { return }
        do throws(NamingPolicy.Failure) {
            let next = try new.policy.forms(of: claim.record.original)
            if next.value != claim.name.value { moved += 1 }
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

    private mutating func note(_ collision: ClaimMessage) {
        collisionCount += 1
        if collisions.count < Self.collisionsMax { collisions.append(collision) }
    }
}
