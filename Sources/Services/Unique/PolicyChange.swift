internal import Bytes
internal import Coordination
internal import EtcdAPI
internal import GRPC
internal import HoldfastAPI
internal import MVCC

/// A change of a policy after which values are compared differently. Claims are scanned twice:
/// first to report conflicts early, and again when the namespace is locked, to find the new normalized value of each.
struct PolicyChange {
    /// Maximum number of collisions in a response.
    private static let collisionsMax = 100

    let name: [UInt8]
    let old: UniqueNamespace
    let new: UniqueNamespace
    let isDryRun: Bool
    /// Bytes that are available for values whose normalized form changes.
    let moveBytesMax: Int
    /// The revision at which the namespace was locked; zero before.
    private(set) var standstill = Revision.zero
    var call: Call

    private(set) var claims: [UniqueDefinition.Move] = []
    private(set) var blocks: [UniqueDefinition.Move] = []
    private var moveBytes = 0
    private(set) var collisions: [ClaimMessage] = []
    private var scan: Scan?

    private struct Scan {
        var view: StoreView
        var time: UInt64
        var cursor: RangeCursor
        var isOfBlocks = false
    }

    init(
        _ name: [UInt8], from old: UniqueNamespace, to new: UniqueNamespace, isDryRun: Bool, moveBytesMax: Int,
        _ call: Call
    ) {
        (self.name, self.old, self.new, self.isDryRun) = (name, old, new, isDryRun)
        self.moveBytesMax = moveBytesMax
        self.call = call
    }

    mutating func stoodStill(at revision: Revision) { standstill = revision }

    /// Starts a scan of the claims in `view`.
    mutating func begin(_ view: StoreView, at time: UInt64) {
        (claims, blocks, collisions, moveBytes) = ([], [], [], 0)
        scan = Scan(view: view, time: time, cursor: RangeCursor(reading: .prefix(ClaimName.claims(in: name)), on: view))
    }

    var hasTooManyMoves: Bool {
        let count = claims.count + blocks.count
        return count > UniqueLimits.movesMax || count > 0 && moveBytes > moveBytesMax
    }

    /// Scans more keys. Returns true once all have been scanned.
    mutating func advance(keysMax: Int) -> Bool {
        guard var scan, !hasTooManyMoves else { return true }
        let last = scan.cursor.advance(keysMax: keysMax)
        for entry in last?.keyValues ?? scan.cursor.takeKeyValues() { look(at: entry, in: scan) }
        guard last != nil else {
            self.scan = scan
            return false
        }
        if !scan.isOfBlocks {
            scan.isOfBlocks = true
            scan.cursor = RangeCursor(reading: .prefix(ClaimName.blocks(in: name)), on: scan.view)
            self.scan = scan
            return false
        }
        findCollisions(in: scan)
        self.scan = nil
        return true
    }

    private mutating func look(at entry: MVCC.KeyValue, in scan: Scan) {
        if scan.isOfBlocks {
            // For blocks only the normalized value is stored.
            let value = Array(entry.key.dropFirst(ClaimName.blocks(in: name).count))
            if let next = try? new.policy.normalised(value), next != value {
                add(.init(from: value, to: next), to: \.blocks)
            }
            return
        }
        guard let claim = Claim(entry), !claim.record.isOver(at: scan.time) else { return }
        do throws(NamingPolicy.Failure) {
            let next = try new.policy.normalised(claim.record.original)
            if next != claim.name.value { add(.init(from: claim.name.value, to: next), to: \.claims) }
        } catch {
            var collision = ClaimMessage(claim)
            collision.state = .unfit
            collision.reason = error.reason
            note(collision)
        }
    }

    private mutating func add(
        _ move: UniqueDefinition.Move, to moves: WritableKeyPath<PolicyChange, [UniqueDefinition.Move]>
    ) {
        self[keyPath: moves].append(move)
        // Includes the lengths of both, at most two bytes each.
        moveBytes += move.from.count + move.to.count + 4
    }

    /// Finds claims whose new value belongs to another claim.
    private mutating func findCollisions(in scan: Scan) {
        let leaving = Set(claims.map(\.from))
        var taken: Set<[UInt8]> = []
        for move in claims {
            let name = ClaimName(self.name, move.to)
            let holder = scan.view.get(name.claimKey).flatMap(Claim.init)
            let isHeld = holder.map { !$0.record.isOver(at: scan.time) } ?? false
            let isFree = taken.insert(move.to).inserted && (!isHeld || leaving.contains(move.to))
            let source = ClaimName(self.name, move.from).claimKey
            guard !isFree, let claim = scan.view.get(source).flatMap(Claim.init) else { continue }
            var collision = ClaimMessage(claim)
            collision.value = String(decoding: move.to, as: UTF8.self)
            note(collision)
        }
    }

    private mutating func note(_ collision: ClaimMessage) {
        if collisions.count < Self.collisionsMax { collisions.append(collision) }
    }
}
