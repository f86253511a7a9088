internal import Replica

/// Calls that wait until this member has applied the entries that created their tokens. Another member has issued these tokens just now.
struct TokenWaiters {
    struct Waiter {
        /// The place of the method in ``ServiceTable/methods``.
        var method: Int
        /// The only request of the call, or the requests of a streaming call that have arrived meanwhile.
        var messages: [[UInt8]]
        var isStreaming: Bool
        /// The client of a streaming call sends no more requests.
        fileprivate(set) var isHalfClosed = false

        init(method: Int, messages: [[UInt8]], isStreaming: Bool) {
            (self.method, self.messages, self.isStreaming) = (method, messages, isStreaming)
        }

        /// A waiting call and each message count this much in addition to their bytes.
        fileprivate static let ownBytes = 256

        fileprivate var bytes: Int { messages.reduce(Self.ownBytes) { $0 + Self.ownBytes + $1.count } }
    }

    /// Beyond this limit calls do not wait, and their tokens are rejected.
    private static let bytesMax = 8 << 20

    private var waiters: [RequestID: Waiter] = [:]
    private var bytes = 0

    /// Returns false if there is no room.
    mutating func add(_ waiter: Waiter, _ call: RequestID) -> Bool {
        guard bytes + waiter.bytes <= Self.bytesMax else { return false }
        bytes += waiter.bytes
        waiters[call] = waiter
        return true
    }

    func contains(_ call: RequestID) -> Bool { !waiters.isEmpty && waiters[call] != nil }

    /// Adds a message to a waiting call. Returns false if there is no room.
    mutating func add(_ message: [UInt8], to call: RequestID) -> Bool {
        guard bytes + Waiter.ownBytes + message.count <= Self.bytesMax else { return false }
        bytes += Waiter.ownBytes + message.count
        waiters[call]?.messages.append(message)
        return true
    }

    mutating func halfClose(_ call: RequestID) { waiters[call]?.isHalfClosed = true }

    mutating func remove(_ call: RequestID) -> Waiter? {
        guard !waiters.isEmpty, let waiter = waiters.removeValue(forKey: call) else { return nil }
        bytes -= waiter.bytes
        return waiter
    }
}
