internal import Coordination
internal import Replica

/// Calls that no service has seen yet, because they wait until the member has applied more entries. Requests that their
/// clients send meanwhile are buffered here.
struct DeferredCalls {
    struct Entry {
        let call: Call
        /// The index of the method in ``AnyMethod/all``.
        let method: Int
        /// Nil while authentication is off.
        let user: UserName?
        let isStreaming: Bool
        /// The only request of the call, or the requests of a streaming call that have arrived.
        var messages: [[UInt8]]
        let memory: Reservation
        /// The linearizable read for which the call waits, if it does.
        var read: RequestID?
        /// The client of a streaming call sends no more requests.
        var isHalfClosed = false

        fileprivate var bytes: Int { messages.reduce(Self.ownBytes) { $0 + Self.ownBytes + $1.count } }

        /// The overhead that is counted for a call and for each message, in addition to their bytes.
        fileprivate static let ownBytes = 256
    }

    private var entries: [RequestID: Entry] = [:]
    /// The buffered bytes of each user.
    private(set) var share: FairShare

    init(bytesMax: Int) { share = FairShare(limit: bytesMax) }

    func contains(_ call: Call) -> Bool { !entries.isEmpty && entries[call.requestID] != nil }

    /// In the order of their connections, and of their numbers there.
    var ordered: [Entry] { entries.sorted { $0.key.number < $1.key.number }.map(\.value) }

    /// Returns false if there is no room.
    mutating func add(_ entry: Entry) -> Bool {
        guard share.admits(entry.bytes, of: entry.user) else { return false }
        share.add(entry.bytes, of: entry.user)
        entry.memory.bytes = entry.bytes
        entries[entry.call.requestID] = entry
        return true
    }

    /// Adds a message to a call. Returns false if there is no room.
    mutating func add(_ message: UnsafeRawBufferPointer, to call: Call) -> Bool {
        let (bytes, user) = (Entry.ownBytes + message.count, entries[call.requestID]?.user)
        guard contains(call), share.admits(bytes, of: user) else { return false }
        share.add(bytes, of: user)
        entries[call.requestID]?.memory.bytes += bytes
        entries[call.requestID]?.messages.append(Array(message))
        return true
    }

    mutating func setRead(_ read: RequestID, of call: Call) { entries[call.requestID]?.read = read }

    mutating func halfClose(_ call: Call) { entries[call.requestID]?.isHalfClosed = true }

    mutating func remove(_ call: Call) -> Entry? {
        guard !entries.isEmpty, let entry = entries.removeValue(forKey: call.requestID) else { return nil }
        share.add(-entry.bytes, of: entry.user)
        entry.memory.bytes = 0
        return entry
    }
}
