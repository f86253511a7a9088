/// An event at a moment of simulated time. It contains only numbers, so that the queue moves it cheaply.
///
/// Events for one incarnation of a member contain its number, and are ignored after a crash.
enum WorldEvent {
    case tick(member: Int, incarnation: UInt32)
    /// Continue with remaining work.
    case proceed(member: Int, incarnation: UInt32)
    /// The disk completes the first operation of a lane.
    case disk(member: Int, lane: Int, incarnation: UInt32, ticket: UInt32)
    case retryRecovery(member: Int, incarnation: UInt32)
    /// A message arrives.
    case arrival(slot: Int)
    /// A member tries to connect to another.
    case dial(from: Int, to: Int, incarnation: UInt32)
    /// A member detects that its connection is closed. `isRefused`: an immediate reconnect was refused.
    case disconnect(from: Int, to: Int, incarnation: UInt32, isRefused: Bool)
    /// A member learns that a peer rejects it.
    case rejectedByPeer(rejection: Int, member: Int, incarnation: UInt32)
    case start(member: Int)
    case losePower(member: Int)

    /// The event of a workload or a fault: see ``EventHandler``.
    case action(slot: Int)
}

/// Keeps each item in its own slot, so that events need to contain only the slot's number.
struct SlotTable<Item> {
    private var items: [Item?] = []
    private var free: [Int] = []

    subscript(slot: Int) -> Item? { items[slot] }

    mutating func insert(_ item: Item) -> Int {
        if let slot = free.popLast() {
            items[slot] = item
            return slot
        }
        items.append(item)
        return items.count - 1
    }

    mutating func remove(_ slot: Int) {
        items[slot] = nil
        free.append(slot)
    }
}
