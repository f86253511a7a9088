internal import JSON

/// The error of a failed call, as the JSON API sends it over HTTP.
public struct JSONAPIError: Error, Hashable, Sendable {
    /// The gRPC status code.
    public var code: Int
    public var message: String
    /// The value of the trailer `holdfast-outcome`.
    public var outcome: String?
    /// The value of the trailer `holdfast-class`.
    public var errorClass: String?
    /// Whether the error has the trailer `holdfast-attempt`.
    public var rejectsAttempt = false
    /// The value of the trailer `holdfast-taken`.
    public var takenParts: String?

    public init(code: Int, message: String) {
        self.code = code
        self.message = message
    }

    /// The HTTP status for the gRPC status code, with the mapping of etcd 3.5 and later.
    public var httpStatus: Int {
        switch code {
        case 0: 200
        case 1: 499
        case 3, 9, 11: 400
        case 4: 504
        case 5: 404
        case 6, 10: 409
        case 7: 403
        case 8: 429
        case 12: 501
        case 14: 503
        case 16: 401
        default: 500
        }
    }

    /// The body of a response that contains only the error.
    public var body: [UInt8] {
        var json: [UInt8] = []
        json.appendJSON(#"{"error":"#)
        json.appendJSONString(message)
        json.appendJSON(#","code":"#)
        json.appendJSONNumber(code)
        json.appendJSON(#","message":"#)
        json.appendJSONString(message)
        json.appendJSON("}")
        return json
    }

    /// The last line of a streamed response. It has the fields that clients of etcd 3.4 and 3.5 read, and those of later versions.
    public var line: [UInt8] {
        var json: [UInt8] = []
        json.appendJSON(#"{"error":{"grpc_code":"#)
        json.appendJSONNumber(code)
        json.appendJSON(#","http_code":"#)
        json.appendJSONNumber(httpStatus)
        json.appendJSON(#","code":"#)
        json.appendJSONNumber(code)
        json.appendJSON(#","message":"#)
        json.appendJSONString(message)
        json.appendJSON("}}\n")
        return json
    }
}
