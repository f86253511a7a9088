/// The part of a run that is drawn: the events before the violation, as far as their messages fit on the diagram.
struct DiagramWindow {
    /// Maximum number of arrows, not counting heartbeats and other faint messages.
    static let arrowsMax = 40
    /// Maximum number of all items.
    static let itemsMax = 130
    /// Messages of the same kind between the same members are one arrow if they arrive within this time, in nanoseconds.
    private static let bundleNanoseconds: UInt64 = 300_000

    /// An event, or several messages that are drawn as one arrow.
    struct Item: Hashable {
        var event: TraceEvent
        var count = 1
    }

    /// In the order of their events.
    let items: [Item]
    let begin: UInt64
    let end: UInt64
    /// Members that were down or paused at the start of the window, and the faults that were active then.
    private(set) var down: Set<Int> = []
    private(set) var paused: Set<Int> = []
    private(set) var faults: [TraceEvent] = []

    /// The names of lanes that are not just numbered members.
    private(set) var names: [Int: String] = [:]

    /// - Parameter all: all events, in order.
    init(_ all: [TraceEvent]) {
        var first = all.firstIndex { $0.kind == .violated }.map { $0 + 1 } ?? all.count
        var found: [Item] = []
        var arrows = 0
        while first > 0, found.count < Self.itemsMax, arrows < Self.arrowsMax {
            first -= 1
            let event = all[first]
            if let place = Self.bundle(of: event, in: found) {
                found[place].count += 1
                found[place].event.since = min(found[place].event.since, event.since)
            } else {
                found.append(Item(event: event))
                if event.isMessage, !event.isFaint { arrows += 1 }
            }
        }
        items = found.reversed()
        begin = items.first?.event.at ?? 0
        end = items.last?.event.at ?? 0
        for event in all[..<first] { pass(event) }
        for event in all where event.kind == .started && !event.text.isEmpty { names[event.member] = event.text }
    }

    /// The search runs backwards, so the items found last are the next ones in time.
    private static func bundle(of event: TraceEvent, in found: [Item]) -> Int? {
        guard event.isMessage else { return nil }
        return found.indices.reversed().prefix { found[$0].event.at - event.at <= bundleNanoseconds }.first {
            let other = found[$0].event
            return other.kind == event.kind && other.member == event.member && other.other == event.other
                && other.text == event.text
        }
    }

    private mutating func pass(_ event: TraceEvent) {
        switch event.kind {
        case .started: down.remove(event.member)
        case .ended:
            down.insert(event.member)
            paused.remove(event.member)
        case .paused: paused.insert(event.member)
        case .resumed: paused.remove(event.member)
        case .faultBegan: faults.append(event)
        case .faultEnded: faults.removeAll { $0.other == event.other }
        case .failed, .leads, .arrived, .lost, .committed, .violated: break
        }
    }

    /// Number of lanes: from the first member to the last one with an event.
    var members: Int { 1 + (items.map { max($0.event.member, $0.event.isMessage ? $0.event.other : 0) }.max() ?? 0) }
}

extension TraceEvent {
    var isMessage: Bool { kind == .arrived || kind == .lost }

    /// Frequent messages that explain little.
    var isFaint: Bool {
        isMessage && ["heartbeat", "heartbeatReply", "readRequest", "readReply"].contains(text)
    }
}
