/// Why a member did not start: one line for the operator, and the process's exit code.
public struct StartError: Error {
    public var message: String
    public var code: Int32

    public init(_ message: String, code: Int32) {
        self.message = message
        self.code = code
    }
}
