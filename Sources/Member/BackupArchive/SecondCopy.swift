internal import Synchronization

/// The state that a backup is loaded into, as the member and the backup's thread both see it. The member can ask for its memory.
public final class SecondCopy: Sendable {
    private let wantsMemory = Atomic(false)
    private let hasEnded = Atomic(false)

    public init() {}

    /// Whether the copy exists, or may still be made.
    public var mayExist: Bool { !hasEnded.load(ordering: .acquiring) }

    /// The backup is then verified without a copy.
    public func giveUp() { wantsMemory.store(true, ordering: .relaxed) }

    var isGivenUp: Bool { wantsMemory.load(ordering: .relaxed) }

    func end() { hasEnded.store(true, ordering: .releasing) }
}
