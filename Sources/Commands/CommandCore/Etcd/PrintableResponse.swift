package import EtcdAPI
package import JSON
package import Protobuf

/// A response of etcd's API that can be printed in all formats of etcdctl.
package protocol PrintableResponse: ProtobufMessage {
    /// The message's name in ``APISchema``.
    static var schemaName: String { get }
    var header: ResponseHeader? { get }
    var json: JSONValue { get }
    func write(to fields: inout ResponseFields)
}

extension PrintableResponse {
    package var json: JSONValue { ResponseJSON.value(self, Self.schemaName) }

    package func write(to fields: inout ResponseFields) { fields.add(header) }

    package var revision: Int64 { header?.revision ?? 0 }
}

extension RangeResponse: PrintableResponse {
    package static let schemaName = "etcdserverpb.RangeResponse"

    package func write(to fields: inout ResponseFields) {
        fields.add(header)
        for keyValue in kvs { fields.add(keyValue) }
        fields.add("More", more)
        fields.add("Count", count)
    }
}

extension PutResponse: PrintableResponse {
    package static let schemaName = "etcdserverpb.PutResponse"

    package func write(to fields: inout ResponseFields) {
        fields.add(header)
        if let prevKV { fields.add(prevKV, "Prev") }
    }
}

extension DeleteRangeResponse: PrintableResponse {
    package static let schemaName = "etcdserverpb.DeleteRangeResponse"

    package func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add("Deleted", deleted)
        for keyValue in prevKVs { fields.add(keyValue, "Prev") }
    }
}

extension TxnResponse: PrintableResponse {
    package static let schemaName = "etcdserverpb.TxnResponse"

    package func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add("Succeeded", succeeded)
        for response in responses {
            switch response.response {
            case .range(let range): range.write(to: &fields)
            case .put(let put): put.write(to: &fields)
            case .deleteRange(let deletion): deletion.write(to: &fields)
            case .txn(let inner): inner.write(to: &fields)
            case nil: break
            }
        }
    }
}

extension CompactionResponse: PrintableResponse {
    package static let schemaName = "etcdserverpb.CompactionResponse"
}

extension AlarmResponse: PrintableResponse {
    package static let schemaName = "etcdserverpb.AlarmResponse"

    package func write(to fields: inout ResponseFields) {
        fields.add(header)
        for alarm in alarms {
            fields.add("MemberID", alarm.memberID)
            fields.add("AlarmType", alarm.alarm.name)
            fields.end()
        }
    }
}

extension AlarmType {
    /// The name in etcd's API.
    package var name: String {
        switch self {
        case .none: "NONE"
        case .noSpace: "NOSPACE"
        case .corrupt: "CORRUPT"
        default: "\(rawValue)"
        }
    }
}

extension MoveLeaderResponse: PrintableResponse {
    package static let schemaName = "etcdserverpb.MoveLeaderResponse"
}

extension DefragmentResponse: PrintableResponse {
    package static let schemaName = "etcdserverpb.DefragmentResponse"
}
