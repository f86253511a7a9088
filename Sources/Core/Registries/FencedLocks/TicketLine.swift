public import MVCC

/// An entry of a queue: the revision at which it was added, and its lease.
public struct Ticket: Hashable, Comparable, Sendable {
    public var token: Int64
    public var lease: LeaseID

    public static func < (a: Self, b: Self) -> Bool { (a.token, a.lease) < (b.token, b.lease) }
}

/// Tickets in ascending order. Adding the newest and removing any take logarithmic time on average.
package struct TicketLine: Sendable {
    /// Removed tickets are only marked. The slot at `head` and the last slot are always present.
    private var slots: [(ticket: Ticket, isPresent: Bool)] = []
    private var head = 0
    package private(set) var count = 0

    var isEmpty: Bool { count == 0 }
    var first: Ticket? { isEmpty ? nil : slots[head].ticket }
    package var last: Ticket? { slots.last?.ticket }

    /// Whether any ticket has a lower token.
    package func hasAny(before token: Int64) -> Bool { first.map { $0.token < token } ?? false }

    /// Whether any ticket has a higher token.
    package func hasAny(after token: Int64) -> Bool { last.map { $0.token > token } ?? false }

    /// Those with this token or a higher one.
    package func tickets(from token: Int64 = .min) -> some Sequence<Ticket> {
        slots[rank(of: Ticket(token: token, lease: LeaseID(.min)))...].lazy.filter(\.isPresent).map(\.ticket)
    }

    /// The last one with a lower token.
    package func last(before token: Int64) -> Ticket? {
        slots[head..<rank(of: Ticket(token: token, lease: LeaseID(.min)))].last(where: \.isPresent)?.ticket
    }

    subscript(token: Int64) -> Ticket? {
        slots[rank(of: Ticket(token: token, lease: LeaseID(.min)))...].prefix { $0.ticket.token == token }
            .first(where: \.isPresent)?.ticket
    }

    mutating func set(_ ticket: Ticket, _ isPresent: Bool) {
        let place = rank(of: ticket)
        guard place < slots.count, slots[place].ticket == ticket else {
            if isPresent { slots.insert((ticket, true), at: place) }
            return count += isPresent ? 1 : 0
        }
        count += (isPresent ? 1 : 0) - (slots[place].isPresent ? 1 : 0)
        slots[place].isPresent = isPresent
        while slots.last?.isPresent == false { slots.removeLast() }
        if slots.count > 2 * count || isEmpty {
            slots.removeAll { !$0.isPresent }
            head = 0
        }
        while head < slots.count, !slots[head].isPresent { head += 1 }
    }

    private func rank(of ticket: Ticket) -> Int {
        var (low, high) = (head, slots.count)
        while low < high {
            let middle = (low + high) / 2
            if slots[middle].ticket < ticket { low = middle + 1 } else { high = middle }
        }
        return low
    }
}
