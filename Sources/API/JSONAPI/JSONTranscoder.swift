internal import Bytes
public import EtcdAPI
internal import HoldfastAPI
public import JSON

/// Converts requests and responses of the JSON API between JSON and encoded gRPC messages.
public struct JSONTranscoder: Sendable {
    /// The maximum number of requests in one body of a streaming call. A body with more is rejected as a whole.
    public static let requestsMax = 4_096

    private let table: TranscodingTable

    public init() { table = TranscodingTable() }

    /// The encoded requests in a body: exactly one for a unary method, any number for a method with a request stream.
    ///
    /// An empty body is a request without fields for a unary method, and no request for a stream.
    /// As in etcd, bytes after the single request of a unary method are ignored.
    public func requests(of method: AnyMethod, in body: [UInt8]) throws(JSONError) -> [[UInt8]] {
        try body.withUnsafeBufferPointer { buffer throws(JSONError) in
            var reader = JSONReader(UnsafeRawBufferPointer(buffer))
            guard method.streaming == .bidirectional else {
                return [reader.isAtEnd ? [] : try request(of: method, from: &reader)]
            }
            var requests: [[UInt8]] = []
            while !reader.isAtEnd {
                guard requests.count < Self.requestsMax else {
                    throw JSONError(.unsuitable("more than \(Self.requestsMax) requests"), at: reader.offset)
                }
                requests.append(try request(of: method, from: &reader))
            }
            return requests
        }
    }

    private func request(of method: AnyMethod, from reader: inout JSONReader) throws(JSONError) -> [UInt8] {
        var bytes: [UInt8] = []
        try table.read(message(method.messageNames.request), from: &reader, into: &bytes)
        return bytes
    }

    private func message(_ name: String) -> TranscodingTable.MessageID {
        guard let message = table.message(name) else { unreachable("the schema has the messages of every method") }
        return message
    }

    /// Appends an encoded response as a JSON object.
    public func append(
        _ response: UnsafeRawBufferPointer, of method: AnyMethod, to json: inout [UInt8]
    ) throws(TranscodingError) {
        try table.write(message(method.messageNames.response), response, to: &json)
    }

    /// Appends one response of a stream, as a line.
    public func appendLine(
        _ response: UnsafeRawBufferPointer, of method: AnyMethod, to json: inout [UInt8]
    ) throws(TranscodingError) {
        json.appendJSON(#"{"result":"#)
        try append(response, of: method, to: &json)
        json.appendJSON("}\n")
    }
}
