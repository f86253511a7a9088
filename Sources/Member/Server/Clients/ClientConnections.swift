internal import Determinism
internal import LinuxSystem

/// Counts client connections, in total and for each address, and the memory that they hold.
struct ClientConnections {
    /// Maximum number of connections. Further ones are closed at once. Each takes a descriptor, and some memory before it has sent anything.
    static let totalMax = 16_384
    /// Maximum number for one address, so that one faulty machine does not lock out the others.
    static let perAddressMax = 8_192

    /// Memory limit for all clients' open calls, watchers and unfinished requests. Beyond it new ones fail with ResourceExhausted,
    /// except on connections that hold little.
    static let heldBytesMax = 1 << 30
    /// The same for one connection.
    static let heldBytesOfOneMax = 768 << 20
    /// Every connection may hold this much.
    static let heldBytesAlways = 1 << 20

    private(set) var held = CallMemory()
    private var total = 0
    /// What the member's memory allows, if that is less than ``totalMax``, ``perAddressMax`` and ``heldBytesMax``.
    var totalAllowed = Int.max
    var perAddressAllowed = Int.max
    var heldAllowed = CallMemory(all: .max)
    /// Every connection may hold this much even then.
    private static let heldBytesWhenShort = 64 << 10

    /// When connections were last closed for their memory.
    var evictedAt: Instant?

    private let descriptorsAllowed: Int

    /// A quarter of the process's descriptors stays for files and peers. A member ends if it cannot open a file.
    init(descriptorLimit: UInt64? = nil) { descriptorsAllowed = Int(clamping: descriptorLimit ?? .max) / 4 * 3 }

    var count: Int { total }
    private var byAddress: [SocketAddress.Host: Int] = [:]

    /// Counts a new connection. Returns false if there is no room for it.
    mutating func admit(_ peer: SocketAddress) -> Bool {
        let own = byAddress[peer.host, default: 0]
        guard total < min(Self.totalMax, totalAllowed, descriptorsAllowed),
            own < min(Self.perAddressMax, perAddressAllowed)
        else {
            return false
        }
        total += 1
        byAddress[peer.host] = own + 1
        return true
    }

    /// Changes the memory that is counted for a connection from `before` to `after`.
    mutating func replace(_ before: CallMemory, with after: CallMemory) {
        held.all += after.all - before.all
        held.arriving += after.arriving - before.arriving
    }

    /// The maximum for a connection that holds `own` now.
    @inline(__always)
    func allowed(holding own: CallMemory) -> CallMemory {
        let all = min(
            Self.heldBytesOfOneMax, max(Self.heldBytesAlways, own.all + max(0, Self.heldBytesMax - held.all)),
            max(Self.heldBytesWhenShort, own.all + max(0, heldAllowed.all - held.all)))
        let arrivingMax = min(heldAllowed.arriving, Self.heldBytesMax)
        return CallMemory(all: all, arriving: own.arriving + max(0, arrivingMax - held.arriving))
    }

    mutating func ended(_ peer: SocketAddress) {
        guard let own = byAddress[peer.host] else { return }
        total -= 1
        byAddress[peer.host] = own > 1 ? own - 1 : nil
    }
}
