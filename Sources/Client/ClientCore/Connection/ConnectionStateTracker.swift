/// Tracks the client's connection state, from its connections to members and its sessions.
///
///     (nil) ──first connection──► connected ──no connection left──► suspended ──connection──► reconnected
///                                                                       └────session lost────► lost ──connection──► reconnected
///
/// A session can be lost in any state.
public struct ConnectionStateTracker: Hashable, Sendable {
    public enum State: Hashable, Sendable { case connected, suspended, reconnected, lost }

    /// Nil before the first connection to a member.
    public private(set) var state: State?

    public init() {}

    /// Records whether there is a connection to any member. Returns the new state if it changed.
    public mutating func note(isReached: Bool) -> State? {
        switch (state, isReached) {
        case (nil, true): state = .connected
        case (.connected, false), (.reconnected, false): state = .suspended
        case (.suspended, true), (.lost, true): state = .reconnected
        case (nil, false), (.connected, true), (.reconnected, true), (.suspended, false), (.lost, false): return nil
        }
        return state
    }

    /// Records the loss of a session. Returns the new state if it changed: further losses before the next connection change nothing.
    public mutating func loseSession() -> State? {
        guard state != .lost else { return nil }
        state = .lost
        return state
    }
}
