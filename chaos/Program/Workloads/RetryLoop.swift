internal import LinuxSystem
internal import LocalCluster

/// Retries a call until it succeeds or the timeout expires.
struct RetryLoop: Sendable {
    struct Cancelled: Error {}

    private static let pause = Duration.milliseconds(100)

    /// The timeout of each call in nanoseconds, including retries.
    let timeLimit: UInt64
    /// Called before each attempt.
    let isCancelled: @Sendable () -> Bool

    /// Throws the last error when the timeout expires, or ``Cancelled``.
    func call<Response>(_ body: () throws(CallError) -> Response) throws -> Response {
        let deadline = Clocks.monotonic() + timeLimit
        while true {
            guard !isCancelled() else { throw Cancelled() }
            do throws(CallError) {
                return try body()
            } catch {
                guard Clocks.monotonic() < deadline else { throw error }
                Clocks.sleep(Self.pause)
            }
        }
    }
}
