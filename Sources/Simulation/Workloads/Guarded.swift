internal import Synchronization

/// State that tasks share.
package final class Guarded<Value: Sendable>: Sendable {
    private let guarded: Mutex<Value>

    package init(_ value: Value) { guarded = Mutex(value) }

    package var value: Value { guarded.withLock { $0 } }

    @discardableResult
    package func change<Result: Sendable>(_ body: (inout Value) -> Result) -> Result { guarded.withLock { body(&$0) } }
}
