/// The meaning of the header fields for the body, the connection and the host (RFC 9112 §6 and §9).
struct HTTP1Framing: Hashable {
    enum Body: Hashable {
        case none
        case length(Int)
        case chunked
    }

    var body: Body
    /// Whether the connection stays open for further requests.
    var keepsAlive: Bool
    /// Whether the client waits for status 100 before it sends the body.
    var expectsContinue: Bool

    init(of request: HTTP1Request, bodyBytesMax: Int) throws(HTTP1Error) {
        try Self.checkHost(request)
        body = try Self.readBody(request, bodyBytesMax: bodyBytesMax)
        let options = request.values(of: "connection").flatMap { $0.split(separator: ",") }.map {
            $0.trimming { $0 == " " || $0 == "\t" }.lowercased()
        }
        keepsAlive = !options.contains("close") && (request.minorVersion > 0 || options.contains("keep-alive"))
        expectsContinue = false
        // HTTP/1.0 clients never wait (RFC 9110 §10.1.1).
        if request.minorVersion > 0, let expectation = request.values(of: "expect").first {
            guard expectation.lowercased() == "100-continue" else {
                throw HTTP1Error(417, "the only supported expectation is 100-continue")
            }
            expectsContinue = body != .none
        }
    }

    /// Requires exactly one Host field; in HTTP/1.0 there may be none (RFC 9112 §3.2).
    private static func checkHost(_ request: HTTP1Request) throws(HTTP1Error) {
        let hosts = request.values(of: "host")
        guard hosts.count == 1 || (hosts.isEmpty && request.minorVersion == 0) else {
            throw .malformed("exactly one Host field is required")
        }
        guard hosts.allSatisfy({ $0.utf8.allSatisfy { (0x21...0x7E).contains($0) && !"/?#@\\,".utf8.contains($0) } })
        else { throw .malformed("the Host field is malformed") }
    }

    /// Rejects everything on which two parsers could disagree about the end of the body (RFC 9112 §6.1, §6.3 and §11.2).
    private static func readBody(_ request: HTTP1Request, bodyBytesMax: Int) throws(HTTP1Error) -> Body {
        let lengths = request.values(of: "content-length")
        let codings = request.values(of: "transfer-encoding")
        guard codings.isEmpty || lengths.isEmpty else {
            throw .malformed("Content-Length and Transfer-Encoding cannot be used together")
        }
        if let coding = codings.first {
            guard codings.count == 1, request.minorVersion > 0 else {
                throw .malformed("Transfer-Encoding is malformed")
            }
            guard coding.lowercased() == "chunked" else {
                throw HTTP1Error(501, "the only supported transfer coding is chunked")
            }
            return .chunked
        }
        guard let length = lengths.first else { return .none }
        guard lengths.allSatisfy({ $0 == length }), !length.isEmpty,
            length.utf8.allSatisfy({ (0x30...0x39).contains($0) })
        else { throw .malformed("Content-Length is malformed") }
        guard let count = Int(length), count <= bodyBytesMax else {
            throw HTTP1Error(413, "the body is longer than \(bodyBytesMax) bytes")
        }
        return count == 0 ? .none : .length(count)
    }
}

extension StringProtocol {
    /// The text without the characters at both ends that meet the condition.
    fileprivate func trimming(_ isTrimmed: (Character) -> Bool) -> SubSequence {
        var rest = self[...]
        while let first = rest.first, isTrimmed(first) { rest = rest.dropFirst() }
        while let last = rest.last, isTrimmed(last) { rest = rest.dropLast() }
        return rest
    }
}
