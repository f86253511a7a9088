internal import ClientCore

/// Sends changes of the connection state to all readers. Used only on the client's thread.
struct ConnectionStatePublisher {
    private var course = ConnectionStateTracker()
    private var readers: [AsyncStream<ConnectionState>.Continuation] = []

    /// Adds a reader, and sends it the current state if there is one.
    mutating func report(_ reader: AsyncStream<ConnectionState>.Continuation) {
        if let state = course.state { reader.yield(ConnectionState(state)) }
        readers.append(reader)
    }

    mutating func note(isReached: Bool) { report(course.note(isReached: isReached)) }

    mutating func loseSession() { report(course.loseSession()) }

    func end() { for reader in readers { reader.finish() } }

    private mutating func report(_ state: ConnectionStateTracker.State?) {
        guard let state = state.map(ConnectionState.init) else { return }
        readers.removeAll { reader in
            guard case .terminated = reader.yield(state) else { return false }
            return true
        }
    }
}
