internal import Synchronization

/// The second copy of the state, into which a backup is loaded to verify it. The member and the backup's thread share
/// this object, so that the member can reclaim the copy's memory.
public final class SecondCopy: Sendable {
    private let wantsMemory = Atomic(false)
    private let hasEnded = Atomic(false)

    public init() {}

    /// Whether the copy exists, or may still be made.
    public var mayExist: Bool { !hasEnded.load(ordering: .acquiring) }

    /// Asks the thread to free the copy. The backup is then verified without one.
    public func giveUp() { wantsMemory.store(true, ordering: .relaxed) }

    var isGivenUp: Bool { wantsMemory.load(ordering: .relaxed) }

    func end() { hasEnded.store(true, ordering: .releasing) }
}
