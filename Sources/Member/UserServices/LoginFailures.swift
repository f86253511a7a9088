internal import Determinism
internal import GRPC
internal import HoldfastAPI
internal import LinuxSystem
internal import ServiceCore

/// Counts wrong passwords for each client address. An address has some free attempts, which are restored over time.
/// Beyond them it must wait, so that guessing is slow with any number of connections. Correct passwords do not count.
struct LoginFailures {
    private struct Entry {
        var count: Int
        /// When the last failure was forgotten.
        var forgivenAt: Instant
    }

    private var entries: [SocketAddress.Host: Entry] = [:]

    static let freeCount = 100
    static let forgivenEvery: Duration = .milliseconds(200)
    private static let addressesMax = 1_024

    static let rejection = RequestError(
        .resourceExhausted,
        "holdfast: too many failed logins from this address; after \(freeCount) failures it is limited to 5 attempts per second; retry later",
        .wait
    )

    mutating func note(_ host: SocketAddress.Host, now: Instant) {
        if entries[host] == nil, entries.count >= Self.addressesMax,
            let oldest = entries.min(by: { $0.value.forgivenAt < $1.value.forgivenAt })
        {
            entries[oldest.key] = nil
        }
        entries[host, default: Entry(count: 0, forgivenAt: now)].count += 1
    }

    mutating func mayTry(_ host: SocketAddress.Host, now: Instant) -> Bool {
        guard var entry = entries[host] else { return true }
        while entry.count > 0, now >= entry.forgivenAt + Self.forgivenEvery {
            entry.count -= 1
            entry.forgivenAt = entry.forgivenAt + Self.forgivenEvery
        }
        entries[host] = entry.count == 0 ? nil : entry
        return entry.count < Self.freeCount
    }
}
