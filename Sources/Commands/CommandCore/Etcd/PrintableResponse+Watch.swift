package import EtcdAPI
package import JSON

extension WatchResponse: PrintableResponse {
    package static let schemaName = "etcdserverpb.WatchResponse"

    /// The Go client has its own type for this response, without JSON names.
    package var json: JSONValue {
        .object([
            ("Header", ResponseJSON.value(header ?? ResponseHeader(), "etcdserverpb.ResponseHeader")),
            ("Events", .array(of: events) { ResponseJSON.value($0, "mvccpb.Event") }),
            ("CompactRevision", .number(compactRevision)), ("Canceled", .flag(canceled)), ("Created", .flag(created)),
        ])
    }

    package func write(to fields: inout ResponseFields) {
        fields.add(header)
        for event in events {
            fields.add("Type", event.type == .delete ? "DELETE" : "PUT")
            if let previous = event.prevKV { fields.add(previous, "Prev") }
            if let current = event.kv { fields.add(current) }
        }
    }
}
