internal import Bytes
internal import GRPC
internal import Services

/// Responses that wait until the client has read more of the earlier ones.
struct PostponedResponses {
    /// Reads that have not started.
    var reads = Queue<(call: CallID, read: () throws(RequestError) -> Void)>()
    /// Reads that have not started, and whose responses may be large.
    var lists = Queue<(call: CallID, read: () throws(RequestError) -> Void)>()
    /// Streams that continue in a later turn.
    var streams = Queue<CallID>()
    /// Calls whose message was rejected, because too much output waits for all calls together.
    var withoutRoom = Queue<CallID>()
    /// Watch streams that have old revisions to read.
    var watches = Queue<CallID>()
    private var forgotten = 0

    var isEmpty: Bool { reads.isEmpty && lists.isEmpty && streams.isEmpty && withoutRoom.isEmpty && watches.isEmpty }

    /// A call has ended. Its entries stay for a while, so that thousands of calls can end in one turn. They are skipped later.
    mutating func forget(_ call: CallID) {
        guard !isEmpty else { return }
        forgotten += 1
    }

    /// Removes the entries of ended calls, once they may be the majority.
    mutating func sweep(_ isOpen: (CallID) -> Bool) {
        guard forgotten > 16,
            forgotten * 2 > reads.count + lists.count + streams.count + withoutRoom.count + watches.count
        else {
            return
        }
        forgotten = 0
        reads.removeAll { !isOpen($0.call) }
        lists.removeAll { !isOpen($0.call) }
        streams.removeAll { !isOpen($0) }
        withoutRoom.removeAll { !isOpen($0) }
        watches.removeAll { !isOpen($0) }
    }
}
