/// The result of a call: a code and a message. Clients may compare the message literally.
public struct Status: Error, Hashable, Sendable {
    public var code: StatusCode
    public var message: String

    public init(_ code: StatusCode, _ message: String = "") {
        self.code = code
        self.message = message
    }

    public static let ok = Status(.ok)
}
