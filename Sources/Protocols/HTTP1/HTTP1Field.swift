/// A header field of a request or a response.
public struct HTTP1Field: Hashable, Sendable {
    /// In lower case in a request. In a response it is written as it is.
    public var name: String
    /// Without surrounding white space. Bytes that are not UTF-8 have been replaced.
    public var value: String

    public init(_ name: String, _ value: String) {
        self.name = name
        self.value = value
    }
}

extension HTTP1Field {
    public static let json = HTTP1Field("Content-Type", "application/json")
}
