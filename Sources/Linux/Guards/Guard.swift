internal import CGuards
internal import Glibc
internal import LinuxSystem
internal import Synchronization

/// The command's end of the socket to a guard process. When this object is destroyed, the guard kills the program with
/// its descendants, and exits.
final class Guard: Sendable {
    private static let resumeIntervalMilliseconds: Int32 = 100

    let pid: Int32
    let socket: Int32
    /// Serializes requests, because the kernel may send a long one in parts.
    private let sending = Mutex(())

    /// Copies `original`, or else runs the program of this process again.
    init(copying original: Guard?) throws(SystemError) {
        var (own, other): (Int32, Int32) = (-1, -1)
        _ = try Syscall.perform("socketpair") { cguards_socket_pair(&own, &other) }
        do throws(SystemError) {
            let spawned = try Self.start(serving: other, copying: original)
            original?.waitForData(on: own)
            var ready = cguards_report()
            guard cguards_receive(own, &ready) == 1, ready.value > 0 else {
                if let spawned { Self.reap(spawned) }
                throw SystemError(ready.value < 0 ? Errno(rawValue: -ready.value) : .brokenPipe, call: CGUARDS_NAME)
            }
            (pid, socket) = (ready.value, own)
        } catch {
            close(own)
            throw error
        }
    }

    /// Starts the guard, and closes `socket`, so that the other end notices if the guard fails. Returns the process ID
    /// of a guard that is not a copy.
    private static func start(serving socket: Int32, copying original: Guard?) throws(SystemError) -> Int32? {
        defer { close(socket) }
        guard let original else {
            return try Syscall.perform("posix_spawn", on: "/proc/self/exe") { cguards_spawn(socket) }
        }
        try original.send(CGUARDS_COPY, descriptors: [socket])
        return nil
    }

    deinit { close(socket) }

    func send(
        _ kind: Int, _ request: cguards_request = cguards_request(), descriptors: [Int32] = [], bytes: [CChar] = []
    ) throws(SystemError) {
        var request = request
        (request.kind, request.bytes) = (Int32(kind), Int32(bytes.count))
        resume()
        _ = try Syscall.perform("sendmsg", on: CGUARDS_NAME) {
            sending.withLock { _ in cguards_send(socket, request, descriptors, Int32(descriptors.count), bytes) }
        }
    }

    /// Waits for the guard's response. Resumes the guard regularly, because its program may have stopped it.
    func waitForData(on socket: Int32) {
        var waiting = pollfd(fd: socket, events: Int16(POLLIN), revents: 0)
        while poll(&waiting, 1, Self.resumeIntervalMilliseconds) <= 0 { resume() }
    }

    /// Waits for the next report. Nil if the guard has ended.
    func receive() -> cguards_report? {
        var report = cguards_report()
        return cguards_receive(socket, &report) == 1 ? report : nil
    }

    /// Makes a guard without a family exit.
    func dismiss() {
        shutdown(socket, Int32(SHUT_RDWR))
        resume()
    }

    /// Sends SIGCONT to the guard, because a program can stop its parent.
    private func resume() { kill(pid, SIGCONT) }

    /// Waits until a child of this process has ended.
    static func reap(_ pid: Int32) { while waitpid(pid, nil, 0) < 0, errno == EINTR {} }
}

extension cguards_report {
    func has(_ event: Int) -> Bool { Int(events) & event != 0 }
}
