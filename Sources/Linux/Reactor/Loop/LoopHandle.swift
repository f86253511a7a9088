internal import Bytes
internal import LinuxSystem
internal import Synchronization

/// The thread-safe part of an event loop: posts work to the loop and wakes it up.
public final class LoopHandle: Sendable {
    private let posted = Mutex<[@Sendable () -> Void]>([])
    private let bell: EventCounter
    private let threadID = Atomic<Int32>(0)

    init() throws(SystemError) { bell = try EventCounter(.nonBlocking) }

    /// Runs the closure on the loop's thread, in the order of posting. The loop is woken up once per batch.
    public func post(_ work: @escaping @Sendable () -> Void) {
        let isFirst = posted.withLock { posted in
            posted.append(work)
            return posted.count == 1
        }
        if isFirst { bell.ring() }
    }

    /// Makes the loop run a turn.
    func wake() { bell.ring() }

    /// Whether the caller is on the thread that runs the loop or ran its last turn. True if no turn has run yet.
    public var isOnLoopThread: Bool {
        let owner = threadID.load(ordering: .relaxed)
        return owner == 0 || owner == ThisProcess.threadID
    }

    func adoptCurrentThread() { threadID.store(ThisProcess.threadID, ordering: .relaxed) }

    func releaseThread() { threadID.store(0, ordering: .relaxed) }

    /// Returns all closures posted since the last call.
    func takePosted() -> [@Sendable () -> Void] {
        posted.withLock { posted in
            var taken: [@Sendable () -> Void] = []
            swap(&taken, &posted)
            return taken
        }
    }

    func withRawBell<Result>(_ body: (Int32) throws(SystemError) -> Result) throws(SystemError) -> Result {
        try bell.withRaw(body)
    }
}
