internal import LinuxSystem
internal import Synchronization

/// A call to members on its own thread, so that the caller does not wait for the result.
final class BackgroundCall<Response: Sendable> {
    private final class Box: Sendable { let result = Mutex<Response?>(nil) }

    private let box = Box()
    private let worker: Worker

    init(_ name: String, _ body: @escaping @Sendable () -> Response) throws(SystemError) {
        let box = box
        worker = try Worker(name) {
            let result = body()
            box.result.withLock { $0 = result }
        }
    }

    /// Only an exiting program discards an unfinished call, and then there is no need to wait for it.
    deinit { if result != nil { worker.join() } }

    /// Nil until the call has ended.
    var result: Response? { box.result.withLock { $0 } }
}
