internal import Bytes

/// Makes all system calls and classifies their errors.
///
/// Interrupted calls are retried. A bad descriptor or address can only be a bug in this program, so it ends the process. Every other errno is thrown.
package enum Syscall {
    package static func perform<Result: BinaryInteger>(
        _ call: String, on subject: @autoclosure () -> String = "", _ body: () -> Result
    ) throws(SystemError) -> Result {
        while true {
            let result = body()
            if result >= 0 { return result }
            let errno = Errno.current
            if errno == .interrupted { continue }
            throw failure(errno, call, subject())
        }
    }

    /// Like `perform`, but returns "would block" as a value instead of throwing it.
    static func attempt<Result: BinaryInteger>(
        _ call: String, on subject: @autoclosure () -> String = "", _ body: () -> Result
    ) throws(SystemError) -> IOResult {
        while true {
            let result = body()
            if result >= 0 { return .done(Int(result)) }
            let errno = Errno.current
            if errno == .interrupted { continue }
            if errno == .wouldBlock { return .wouldBlock }
            throw failure(errno, call, subject())
        }
    }

    @inline(never)
    private static func failure(_ errno: Errno, _ call: String, _ subject: String) -> SystemError {
        let error = SystemError(errno, call: call, subject: subject)
        if errno == .badDescriptor || errno == .badAddress { unreachable("\(error)") }
        return error
    }
}
