internal import Bytes
public import EtcdAPI
internal import HoldfastAPI
public import JSON
internal import Protobuf

/// Converts requests and responses of the JSON API between JSON and encoded gRPC messages.
public struct JSONTranscoder: Sendable {
    /// The maximum number of requests in one body of a streaming call. A body with more is rejected as a whole.
    public static let requestsMax = 4_096

    private let table: TranscodingTable

    public init() { table = TranscodingTable() }

    /// The encoded requests in a body: exactly one for a unary method, any number for a method with a request stream.
    ///
    /// An empty body is a request without fields for a unary method, and no request for a stream.
    /// As in etcd, bytes after the single request of a unary method are ignored, unless the method is strict.
    public func requests(of method: AnyMethod, in body: [UInt8]) throws(JSONError) -> [[UInt8]] {
        try body.withUnsafeBufferPointer { buffer throws(JSONError) in
            var reader = JSONReader(UnsafeRawBufferPointer(buffer))
            guard method.streaming == .bidirectional else {
                let request = reader.isAtEnd ? [] : try request(of: method, from: &reader)
                guard reader.isAtEnd || !Self.isStrict(method) else {
                    let text = "unexpected text after the request, at byte \(reader.offset): send one JSON object"
                    throw JSONError(.unsuitable(text), at: reader.offset)
                }
                if method.path == Self.transactionPath, (try? TxnRequest(decoding: request))?.ignoresOperand == true {
                    let text =
                        "a comparison has an operand of another target: set target to VALUE, VERSION, CREATE, MOD or LEASE"
                    throw JSONError(.unsuitable(text), at: reader.offset)
                }
                return [request]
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
        try table.read(
            message(method.messageNames.request), isStrict: Self.isStrict(method), from: &reader, into: &bytes)
        return bytes
    }

    private static let transactionPath = "/etcdserverpb.KV/Txn"

    /// Whether nothing in a request may be left unread. A transaction without its misspelled comparisons would be unconditional.
    /// etcd's other methods ignore unknown fields, as its clients expect.
    private static func isStrict(_ method: AnyMethod) -> Bool {
        method.path == transactionPath || method.path.hasPrefix("/holdfast.v1.")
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

extension TxnRequest {
    /// Whether a comparison would take 0 in place of its operand, as one without a target does.
    fileprivate var ignoresOperand: Bool {
        compares.contains { compare in
            switch compare.operand {
            case nil: false
            case .version(let number): number != 0 && compare.target != .version
            case .createRevision(let number): number != 0 && compare.target != .create
            case .modRevision(let number): number != 0 && compare.target != .mod
            case .lease(let number): number != 0 && compare.target != .lease
            case .value(let value): !value.isEmpty && compare.target != .value
            }
        }
            || [success, failure].joined().contains {
                if case .txn(let nested) = $0.request { nested.ignoresOperand } else { false }
            }
    }
}
