internal import Bytes
internal import Coordination
internal import Determinism
internal import MVCC

/// A client that enters the queue of a lock, waits, writes while it holds the lock, and releases it. Sometimes it pauses as the holder, and writes
/// when it continues.
struct LockUser: RegistryUser {
    /// The locks of a run. Each is used in a different way.
    enum Lock: Int, CaseIterable {
        /// One holder at a time, which also writes to a store outside the cluster.
        case exclusive
        /// Several readers, or one writer.
        case shared
        /// Two holders at a time.
        case permits

        var queue: FencedLockQueue {
            guard let queue = FencedLockQueue(Array("lock\(rawValue)".utf8)) else {
                unreachable("it is a name of a lock")
            }
            return queue
        }

        /// The key that holders of the lock write.
        var key: [UInt8] { RegistryWorkload.keyPrefix + Array(String(rawValue).utf8) }

        fileprivate func mode(_ random: inout SplitMix64) -> FencedLockEntry.Mode {
            switch self {
            case .exclusive: .exclusive
            case .shared: random.draw(below: 3) == 0 ? .exclusive : .shared
            case .permits: .permit(of: 2)
            }
        }
    }

    private struct Place {
        var lock: Lock
        var mode: FencedLockEntry.Mode
        var token: Int64
        var holds: Bool
    }

    private enum PendingRequest {
        case nothing
        case place(Lock, FencedLockEntry.Mode)
        case write
        case release
    }

    static let guarded = Array("outside".utf8)

    private let index: Int
    private var place: Place?
    private var pending = PendingRequest.nothing
    private var writes: UInt64 = 0
    /// The lock that it held when it paused.
    private var dream: Place?

    init(index: Int) { self.index = index }

    var needsLease: Bool { true }

    var heldResources: [HeldResource] {
        guard let place, place.holds else { return [] }
        return [HeldResource(name: "\(place.lock) lock", mode: place.mode)]
    }

    // MARK: Actions

    mutating func act(_ clientView: RegistryClientView, _ random: inout SplitMix64) -> RegistryClientAction? {
        if clientView.hasOverslept, let held = dream {
            dream = nil
            return write(under: held, &random)
        }
        guard let lease = clientView.lease else { return nil }
        guard let place else { return takePlace(lease, &random) }
        guard place.holds else {
            look(at: place, clientView.state)
            return random.draw(below: 40) == 0 ? giveUp(place) : nil
        }
        switch random.draw(below: 100) {
        case 0..<55: return write(under: place, &random)
        case ..<70:
            dream = place
            return .oversleep
        case ..<75: return .endLease
        default: return giveUp(place)
        }
    }

    private mutating func takePlace(_ lease: LeaseID, _ random: inout SplitMix64) -> RegistryClientAction {
        let lock = random.pick(Lock.allCases)
        let mode = lock.mode(&random)
        pending = .place(lock, mode)
        let request = FencedLockRequest(
            lock.queue, mode, lease: lease, mayWait: random.draw(below: 5) > 0,
            delayMilliseconds: random.pick([0, 0, 0, 200]))
        return .request(.registry(.hold(.acquire(request)), nil))
    }

    /// Updates whether it holds the lock, from its member's state. A member that is behind does not know the queue entry yet.
    private mutating func look(at place: Place, _ state: CoordinationState?) {
        guard let state, state.revision.number >= place.token else { return }
        switch place.lock.queue.standing(of: place.token, behind: state.inheritedLocks, in: state.view, at: state.time)
        {
        case .holds: self.place?.holds = true
        case .waits: break
        case .gone: self.place = nil
        }
    }

    private mutating func write(under place: Place, _ random: inout SplitMix64) -> RegistryClientAction {
        if place.lock == .exclusive, random.draw(below: 2) == 0 { return .writeOutside(token: place.token) }
        pending = .write
        if place.lock == .exclusive, random.draw(below: 3) == 0 {
            // Like the guard of an external resource that stores the highest token in the cluster.
            return .request(.registry(.fence(FenceAdvance(resource: Self.guarded, token: place.token)), nil))
        }
        writes += 1
        return .request(
            .put(PutOperation(key: place.lock.key, value: RegistryWorkload.value(of: index, writes))),
            fences: [Fence(.hold(place.lock.queue), token: place.token)])
    }

    /// The client stops considering itself the holder before it sends the request.
    private mutating func giveUp(_ place: Place) -> RegistryClientAction {
        self.place = nil
        pending = .release
        return .request(.registry(.hold(.release(place.lock.queue, token: place.token)), nil))
    }

    // MARK: Results

    mutating func learn(_ outcome: Outcome?) {
        guard case .place(let lock, let mode) = pending,
            case .success(.registry(let result))? = outcome?.result,
            case .hold(.placed(let token, let holds, _))? = result.result
        else { return }
        place = Place(lock: lock, mode: mode, token: token, holds: holds)
    }

    mutating func loseLease() {
        place = nil
        // A queue entry without a response yet was deleted with the lease.
        pending = .nothing
    }
}
