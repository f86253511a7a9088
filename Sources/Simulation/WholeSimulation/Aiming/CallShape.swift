internal import EtcdAPI
internal import Protobuf

/// Tells apart the kinds of messages of one method by the fields that they have, whatever their values are.
enum CallShape {
    static func of(_ message: [UInt8]) -> String { text(fields(of: message).map { "\($0)" }) }

    /// Recipes consist of transactions, which all have the same fields. So those also differ by what they compare and do.
    static func of(request: [UInt8], to method: AnyMethod) -> String {
        guard method == .kvTxn, let transaction = try? TxnRequest(decoding: request) else { return of(request) }
        let operations = transaction.success.map { operation in
            switch operation.request {
            case .range: "get"
            case .put: "put"
            case .deleteRange: "delete"
            case .txn, nil: "txn"
            }
        }
        return text(transaction.compares.map { "\($0.target.rawValue)" } + operations)
    }

    static func lease(renewedBy request: [UInt8]) -> Int64? { (try? LeaseKeepAliveRequest(decoding: request))?.id }

    static func lease(grantedBy response: [UInt8]) -> (id: Int64, timeToLive: Duration)? {
        (try? LeaseGrantResponse(decoding: response)).map { ($0.id, .seconds($0.ttl)) }
    }

    private static func fields(of message: [UInt8]) -> Set<Int> {
        message.withUnsafeBytes { bytes in
            var reader = ProtobufReader(bytes, limits: .response)
            var numbers: Set<Int> = []
            while let number = try? reader.nextField(), (try? reader.skipField()) != nil { numbers.insert(number) }
            return numbers
        }
    }

    private static func text(_ parts: [String]) -> String { "{" + Set(parts).sorted().joined(separator: " ") + "}" }
}
