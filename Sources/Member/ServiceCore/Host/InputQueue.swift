package import Replica
internal import Storage

/// Input that waits for the end of the turn.
package struct InputQueue {
    var completions: [DiskCompletion] = []
    /// This input is stepped before the messages, because one of them may request a pre-vote that this member grants
    /// only after losing its leader.
    var lossOfLeader: Replica.Input?
    var messages: [(sender: Sender, messages: [PeerMessage])] = []
    /// Input that is stepped one by one, such as a lost link or a cancelled request.
    package var notices: [Replica.Input] = []
    var isTickDue = false
    var hasMoreWork = false

    private var requests: [Request] = []
    /// The commands of the latest writes, concatenated, and for each its index in `requests` and its end in this array.
    /// The requests get their slices only when the array is complete, because an append would copy an array that has
    /// slices.
    private var commands: [UInt8] = []
    private var writes: [(place: Int, end: Int)] = []

    /// An array of commands is complete from this size on.
    private static let commandBytesMax = 60 << 10

    var hasRequests: Bool { !requests.isEmpty }

    mutating func append(_ request: Request) { requests.append(request) }

    /// Makes the last request a write, whose command is a copy of these two parts.
    mutating func setCommand(_ head: [UInt8], _ body: [UInt8]) {
        guard head.count + body.count < Request.sharedCommandBytesMax else {
            return requests[requests.count - 1].operation = .write(command: head.isEmpty ? body : head + body)
        }
        if !head.isEmpty { commands += head }
        commands += body
        writes.append((requests.count - 1, commands.count))
        if commands.count >= Self.commandBytesMax { shareCommands() }
    }

    mutating func removeRequest(_ id: RequestID) {
        guard requests.contains(where: { $0.id == id }) else { return }
        shareCommands()
        requests.removeAll { $0.id == id }
    }

    mutating func takeRequests() -> [Request] {
        shareCommands()
        let taken = requests.takeAll()
        requests.reserveCapacity(taken.count)
        return taken
    }

    private mutating func shareCommands() {
        guard !writes.isEmpty else { return }
        let shared = commands.withUnsafeBytes { [UInt8]($0) }
        var start = 0
        for (place, end) in writes {
            requests[place].operation = .write(command: shared[start..<end])
            start = end
        }
        commands.removeAll(keepingCapacity: true)
        writes.removeAll(keepingCapacity: true)
    }
}

extension Array {
    /// Returns the elements without copying them, and leaves the array empty.
    package mutating func takeAll() -> Self {
        var taken: Self = []
        swap(&taken, &self)
        return taken
    }
}
