internal import EtcdAPI
internal import HoldfastAPI
internal import JSON
internal import JSONAPI
internal import Protobuf

/// Encoded messages of every method: a byte for the method, then the message.
enum ProtobufTargets {
    static let requests = FuzzTarget(
        "protobuf-request", "requests of every method, as members read them", dictionary: dictionary,
        seeds: { seeds(at: 0) }, check: { try check($0, at: 0, .request) })

    static let responses = FuzzTarget(
        "protobuf-response", "responses of every method, as clients read them", dictionary: dictionary,
        seeds: { seeds(at: 1) }, check: { try check($0, at: 1, .response) })

    private static let dictionary = [
        "\u{8}\u{1}", "\u{A}\u{0}", "\u{12}\u{2}\u{A}\u{0}", "\u{1A}\u{4}\u{A}\u{2}\u{A}\u{0}",
    ]

    private static func check(_ input: [UInt8], at place: Int, _ limits: ProtobufLimits) throws {
        guard let first = input.first else { return }
        let methods = AnyMethod.all
        let method = methods[Int(first) % methods.count]
        let type: any ProtobufMessage.Type = place == 0 ? method.requestType : method.responseType
        let written = try check(type, Array(input.dropFirst()), limits)
        if place == 1, let written { try checkJSON(of: written, method) }
        if place == 0, method == .reflection { serveReflection(input.dropFirst()) }
    }

    /// Decodes and encodes a message. Decoding and encoding the result again must give the same bytes.
    private static func check<Message: ProtobufMessage>(
        _ type: Message.Type, _ bytes: [UInt8], _ limits: ProtobufLimits
    ) throws -> [UInt8]? {
        guard let message = try? Message(decoding: bytes, limits: limits) else { return nil }
        let written = message.encoded()
        guard let again = try? Message(decoding: written, limits: limits) else {
            throw BrokenProperty("\(type) that was read and written is read again")
        }
        try require(again == message, "\(type) that was read and written is the same")
        try require(again.encoded() == written, "equal messages of \(type) have equal encodings")
        return written
    }

    private static let transcoder = JSONTranscoder()

    /// Any response of a member must be convertible to valid JSON.
    private static func checkJSON(of response: [UInt8], _ method: AnyMethod) throws {
        var json: [UInt8] = []
        do throws(TranscodingError) {
            try response.withUnsafeBufferPointer { (bytes) throws(TranscodingError) in
                try transcoder.append(UnsafeRawBufferPointer(bytes), of: method, to: &json)
            }
        } catch .tooDeep {
            return
        } catch {
            throw BrokenProperty("a response to \(method) can be written as JSON: \(error)")
        }
        let isValid = json.withUnsafeBytes { bytes in
            var reader = JSONReader(bytes)
            return (try? reader.skipValue()) != nil && reader.isAtEnd
        }
        try require(isValid, "the gateway writes JSON: \(String(decoding: json, as: UTF8.self))")
    }

    private static let reflection = Reflection(served: AnyMethod.all)

    private static func serveReflection(_ bytes: ArraySlice<UInt8>) {
        guard let request = try? ServerReflectionRequest(decoding: Array(bytes)) else { return }
        _ = reflection.respond(request).encoded()
    }

    /// For each method an empty message, one with a few fields, and a transaction. Decoders skip unknown fields, so any message suits any method.
    private static func seeds(at place: Int) -> [[UInt8]] {
        let key = Array("key".utf8)
        let transaction = TxnRequest(
            compares: [Compare()],
            success: [
                RequestOp(request: .put(PutRequest(key: key, value: key))),
                RequestOp(request: .range(RangeRequest(key: key))),
            ],
            failure: [
                RequestOp(
                    request: .txn(TxnRequest(success: [RequestOp(request: .deleteRange(DeleteRangeRequest(key: key)))]))
                )
            ])
        let fields: [UInt8] = [0x0A, 3, 0x61, 0x62, 0x63, 0x10, 5, 0x1A, 2, 0x10, 7, 0x22, 0, 0x28, 1, 0x30, 0x96, 1]
        return AnyMethod.all.indices.flatMap { method in
            [[UInt8(method)], [UInt8(method)] + fields, [UInt8(method)] + transaction.encoded()]
        }
    }
}
