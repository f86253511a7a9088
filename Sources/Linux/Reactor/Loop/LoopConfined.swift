internal import Bytes

/// Carries a value that belongs to a loop's thread through code on other threads, which cannot access it.
///
/// If destroying the value is not thread-safe, the last copy must also be released on the loop's thread.
public struct LoopConfined<Value>: @unchecked Sendable {
    private let confined: Value
    private let handle: LoopHandle

    public init(_ value: Value, to handle: LoopHandle) {
        confined = value
        self.handle = handle
    }

    /// Access this only on the loop's thread.
    public var value: Value {
        invariant(handle.isOnLoopThread, "what is confined to a loop is used on its thread")
        return confined
    }
}
