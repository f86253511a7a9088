internal import CLinux

/// A thread that is never joined, for calls that may block for a long time, such as `getaddrinfo`.
public enum DetachedThread {
    /// Runs the closure on a new thread. The name has at most 15 bytes. The process may exit before the closure returns.
    public static func start(name: String, _ body: @escaping @Sendable () -> Void) throws(SystemError) {
        _ = try SystemThread(name: name) {
            SystemThread.detachCurrent()
            body()
        }
    }
}

/// An operating system thread that runs one closure.
public struct SystemThread: ~Copyable {
    private final class Body {
        let run: @Sendable () -> Void
        init(_ run: @escaping @Sendable () -> Void) { self.run = run }
    }

    private let id: UInt64

    /// Starts the thread. The name has at most 15 bytes. All signals except those for faults, such as SIGSEGV, are blocked.
    ///
    /// - Parameter hasLowPriority: lowers the thread's priority: it gets about a tenth of the processor time while other threads need it.
    public init(
        name: String, hasLowPriority: Bool = false, _ body: @escaping @Sendable () -> Void
    ) throws(SystemError) {
        let context = Unmanaged.passRetained(
            Body {
                if hasLowPriority { clinux_thread_lower_priority() }
                body()
            })
        var id: UInt64 = 0
        let failure = clinux_thread_start(
            &id, name,
            { context in
                guard let context else { return }
                Unmanaged<Body>.fromOpaque(context).takeRetainedValue().run()
            }, context.toOpaque())
        guard failure == 0 else {
            context.release()
            throw SystemError(Errno(rawValue: failure), call: "pthread_create", subject: name)
        }
        self.id = id
    }

    /// Makes the calling thread free its resources when it ends. It must not be joined then.
    public static func detachCurrent() { clinux_thread_detach() }

    /// Waits until the closure has returned. Every thread must be joined or detached.
    public consuming func join() {
        _ = clinux_thread_join(id)
    }
}
