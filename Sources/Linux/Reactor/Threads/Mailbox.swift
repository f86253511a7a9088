internal import Synchronization

/// Carries values from any thread to an event loop, in order. The loop takes them when its turn is ready for them.
///
/// The senders must limit how much waits.
public final class Mailbox<Value: Sendable>: Sendable {
    private let waiting = Mutex<[Value]>([])
    private let receiver: LoopHandle

    public init(for receiver: LoopHandle) { self.receiver = receiver }

    /// Adds a value. The first of several wakes the loop.
    public func send(_ value: Value) {
        let isFirst = waiting.withLock { waiting in
            waiting.append(value)
            return waiting.count == 1
        }
        if isFirst { receiver.wake() }
    }

    /// Removes all values.
    public func take() -> [Value] {
        waiting.withLock { waiting in
            var taken: [Value] = []
            swap(&taken, &waiting)
            return taken
        }
    }
}
