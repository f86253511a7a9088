internal import EtcdAPI
internal import GRPC
internal import HTTP1
internal import JSON
internal import JSONAPI

/// The calls whose responses a page receives as events.
///
/// The body of its request is an object whose names are paths of the JSON API, and whose values are their requests.
struct PageSubscription {
    /// Pages with equal calls share the responses. So a call includes the token.
    struct Call: Hashable {
        var method: AnyMethod
        var message: [UInt8]
        var token: String?

        var request: JSONRequest {
            var request = JSONRequest(method: method, messages: [message], timeoutNanoseconds: 3_000_000_000)
            if let token { request.metadata.append("authorization", token, isSensitive: true) }
            return request
        }
    }

    static let callsMax = 4
    static let bodyBytesMax = 64 << 10

    private(set) var calls: [Call] = []

    init(_ request: HTTP1Request, _ json: JSONAPIServices) throws(JSONAPIError) {
        guard request.body.count <= Self.bodyBytesMax else {
            throw .invalid("the request is larger than \(Self.bodyBytesMax) bytes")
        }
        // Pages share their calls, so a call has no conditions of its own.
        guard !request.fields.contains(where: { JSONRequest.metadataName($0.name)?.hasPrefix("holdfast-") == true })
        else { throw .invalid("the events of a page take no fencing token, request ID or minimum revision") }
        let token = request.values(of: "authorization").first
        guard token?.utf8.allSatisfy({ (0x20...0x7E).contains($0) }) != false else {
            throw .invalid("the field authorization has characters that are not allowed in metadata")
        }
        let members = request.body.withUnsafeBytes { body in
            Result { () throws(JSONError) in try Self.members(of: body) }
        }
        for (path, body) in try members.mapError({ JSONAPIError.invalid($0.description) }).get() {
            guard let method = json.routes.method(at: path), method.page == .events,
                calls.count < Self.callsMax
            else { throw .invalid("a page can subscribe to at most \(Self.callsMax) of the methods that it shows") }
            let messages = try JSONRequest.messages(of: method, in: body, json.transcoder)
            calls.append(Call(method: method, message: messages.first ?? [], token: token))
        }
        guard !calls.isEmpty else { throw .invalid("the request names no method") }
    }

    private static func members(of body: UnsafeRawBufferPointer) throws(JSONError) -> [(String, [UInt8])] {
        var reader = JSONReader(body)
        var members: [(String, [UInt8])] = []
        try reader.beginObject()
        while members.count <= callsMax, let name = try reader.nextName() {
            let start = reader.offset
            try reader.skipValue()
            members.append((name, Array(body[start..<reader.offset])))
        }
        return members
    }
}
