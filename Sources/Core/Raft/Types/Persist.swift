/// State that must be durable before the messages that depend on it are sent.
public struct Persist: Hashable, Sendable {
    /// The hard state, if it changed.
    public var hardState: HardState?
    /// New, consecutive entries. If the first index is not above the last stored one, they replace everything stored from that index on:
    /// a conflicting suffix was truncated (dissertation §3.5).
    public var append: [Entry]

    public init(hardState: HardState? = nil, append: [Entry] = []) {
        self.hardState = hardState
        self.append = append
    }

    public var isEmpty: Bool { hardState == nil && append.isEmpty }
}
