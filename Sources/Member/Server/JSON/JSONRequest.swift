internal import Bytes
internal import EtcdAPI
internal import GRPC
internal import HTTP1
internal import HoldfastAPI
internal import JSON
internal import JSONAPI
internal import ServerConfiguration
internal import Services

/// A request to the JSON API, as a gRPC call.
struct JSONRequest {
    var method: AnyMethod
    var messages: [[UInt8]]
    var metadata = Metadata()
    var timeoutNanoseconds: UInt64?
    /// Whether further requests follow in the same call.
    var staysOpen = false
    private(set) var hasToken = false
    private(set) var outcomeIfRejected = RequestError.Outcome.notApplied

    /// Limits for the header fields that become metadata: their bytes and their number. A request beyond them is rejected.
    static let metadataBytesMax = 8_192
    static let metadataFieldsMax = 32

    init(method: AnyMethod, messages: [[UInt8]], timeoutNanoseconds: UInt64) {
        (self.method, self.messages, self.timeoutNanoseconds) = (method, messages, timeoutNanoseconds)
    }

    init(_ method: AnyMethod, _ request: HTTP1Request, _ transcoder: JSONTranscoder) throws(JSONAPIError) {
        self.method = method
        messages = try Self.messages(of: method, in: request.body, transcoder)
        if let text = request.value(of: "grpc-timeout") {
            guard let timeout = Timeout.nanoseconds(in: text) else {
                throw .invalid("invalid grpc-timeout: \(text.prefix(16))")
            }
            timeoutNanoseconds = timeout
        }
        try takeMetadata(of: request)
        outcomeIfRejected = request.outcomeIfRejected
    }

    /// The requests in a body, or in one message of a stream.
    static func messages(
        of method: AnyMethod, in body: [UInt8], _ transcoder: JSONTranscoder
    ) throws(JSONAPIError) -> [[UInt8]] {
        do throws(JSONError) {
            return try transcoder.requests(of: method, in: body)
        } catch {
            throw .invalid(error.description)
        }
    }

    /// `Authorization` and `Holdfast-X` are passed on as they are, and `Grpc-Metadata-X` as `x`.
    /// The metadata `grpcgateway-accept` shows services that the call came through the JSON API.
    private mutating func takeMetadata(of request: HTTP1Request) throws(JSONAPIError) {
        var bytes = 0
        var count = 0
        for field in request.fields {
            guard let name = Self.metadataName(field.name) else { continue }
            bytes += name.utf8.count + field.value.utf8.count
            count += 1
            guard bytes <= Self.metadataBytesMax, count <= Self.metadataFieldsMax else {
                throw .invalid("too many header fields for the metadata of a call")
            }
            guard field.value.utf8.allSatisfy({ (0x20...0x7E).contains($0) }) else {
                throw .invalid("the field \(field.name) has characters that are not allowed in metadata")
            }
            if name.hasSuffix("-bin") {
                guard let value = Base64.standard.decode(Array(field.value.utf8)) else {
                    throw .invalid("the field \(field.name) is not base64")
                }
                metadata.append(name, value)
            } else {
                let isToken = name == "authorization" || name == "token"
                hasToken = hasToken || isToken
                metadata.append(name, field.value, isSensitive: isToken)
            }
        }
        metadata.append("grpcgateway-accept", "application/json")
    }

    private static let prefix = "grpc-metadata-"
    /// Names with a meaning for HTTP/2 or gRPC.
    private static let reserved: Set = [
        "connection", "content-type", "host", "keep-alive", "proxy-connection", "te", "trailer", "transfer-encoding",
        "upgrade", "user-agent",
    ]

    static func metadataName(_ field: String) -> String? {
        if field == "authorization" || field.hasPrefix("holdfast-") || field.hasPrefix("holdfast_") { return field }
        if field == CursorFields.reader || field == CursorFields.client { return field }
        guard field.hasPrefix(prefix) else { return nil }
        let name = String(field.dropFirst(prefix.count))
        return name.isEmpty || name.hasPrefix("grpc") || reserved.contains(name) ? nil : name
    }
}

extension HTTP1Request {
    /// The outcome if this request is rejected before it is served. Another attempt with the same request ID may have been applied.
    var outcomeIfRejected: RequestError.Outcome {
        let hasID = fields.contains {
            JSONRequest.metadataName($0.name)?.utf8.elementsEqual(ConditionsText.operationField) == true
        }
        return hasID ? .unknown : .notApplied
    }
}

extension AllowedOrigins {
    /// The fields of the response to a request that has not arrived whole.
    ///
    /// - Parameter request: nil if its header is incomplete. It may then have a request ID, so the outcome is unknown.
    func rejectionFields(for request: HTTP1Request?) -> [HTTP1Field] {
        guard let request else { return [HTTP1Field(outcome: .unknown)] }
        return [HTTP1Field(outcome: request.outcomeIfRejected)] + fields(for: request)
    }
}

extension HTTP1Field {
    static let outcomeName = "Holdfast-Outcome"

    init(outcome: RequestError.Outcome) { self.init(Self.outcomeName, outcome.rawValue) }
}

extension JSONAPIError {
    static func invalid(_ message: String) -> JSONAPIError {
        JSONAPIError(code: StatusCode.invalidArgument.rawValue, message: message)
    }
}
