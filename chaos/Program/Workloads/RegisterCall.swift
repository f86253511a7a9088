internal import EtcdAPI
internal import LocalCluster
internal import ChaosCore

/// Executes requests of the workload `register` through etcd's KV service.
enum RegisterCall {
    static func perform(
        _ request: RegisterRequest, _ client: UnaryClient, _ padding: ValuePadding, timeout: Duration
    ) -> Outcome {
        do throws(CallError) {
            switch request {
            case .put(let key, let value):
                let response = try client.put(
                    PutRequest(key: Array(key.utf8), value: padding.padded(value)), timeout: timeout)
                guard let header = response.header else { return withoutHeader }
                return .written(revision: header.revision)
            case .get(let key):
                let response = try client.range(RangeRequest(key: Array(key.utf8)), timeout: timeout)
                guard let header = response.header else { return withoutHeader }
                return .read(response.kvs.first.map { Reading($0, padding) }, revision: header.revision)
            case .compareAndSet(let key, let expected, let value):
                return try compareAndSet(
                    Array(key.utf8), expected, padding.padded(value), client, padding, timeout)
            }
        } catch {
            return Outcome(error)
        }
    }

    private static func compareAndSet(
        _ key: [UInt8], _ expected: Int64, _ value: [UInt8], _ client: UnaryClient, _ padding: ValuePadding,
        _ timeout: Duration
    ) throws(CallError) -> Outcome {
        let request = TxnRequest(
            compares: [Compare(target: .mod, key: key, operand: .modRevision(expected))],
            success: [RequestOp(request: .put(PutRequest(key: key, value: value)))],
            failure: [RequestOp(request: .range(RangeRequest(key: key)))])
        let response = try client.call(.kvTxn, request, timeout: timeout)
        guard let header = response.header else { return withoutHeader }
        if response.succeeded { return .written(revision: header.revision) }
        guard case .range(let range)? = response.responses.first?.response else {
            return .unknown("the response to a failed comparison has no value")
        }
        return .rejected(range.kvs.first.map { Reading($0, padding) }, revision: header.revision)
    }

    private static let withoutHeader = Outcome.unknown("the response has no header")
}

extension Reading {
    init(_ stored: KeyValue, _ padding: ValuePadding) {
        self.init(value: padding.value(of: stored.value), modRevision: stored.modRevision)
    }
}
