internal import EtcdAPI
internal import JSON

/// The Go client has its own types for these responses, with the fields of the header next to the others.
private func flat(_ header: ResponseHeader?, _ members: [(name: String, value: JSONValue)]) -> JSONValue {
    .object(ResponseJSON.members(header ?? ResponseHeader(), "etcdserverpb.ResponseHeader") + members)
}

extension LeaseGrantResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.LeaseGrantResponse"

    var json: JSONValue { flat(header, [("ID", .number(id)), ("TTL", .number(ttl)), ("Error", .text(error))]) }

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add("ID", id)
        fields.add("TTL", ttl)
    }
}

extension LeaseKeepAliveResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.LeaseKeepAliveResponse"

    var json: JSONValue { flat(header, [("ID", .number(id)), ("TTL", .number(ttl))]) }

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add("ID", id)
        fields.add("TTL", ttl)
    }
}

extension LeaseRevokeResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.LeaseRevokeResponse"
}

extension LeaseTimeToLiveResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.LeaseTimeToLiveResponse"

    var json: JSONValue {
        flat(
            header,
            [
                ("id", .number(id)), ("ttl", .number(ttl)), ("granted-ttl", .number(grantedTTL)),
                // Go writes an empty list as null here.
                ("keys", keys.isEmpty ? .decimal("null") : .array(keys.map { .bytes($0) })),
            ])
    }

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add("ID", id)
        fields.add("TTL", ttl)
        fields.add("GrantedTTL", grantedTTL)
        for key in keys { fields.add("Key", quoted: key) }
    }
}

extension LeaseLeasesResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.LeaseLeasesResponse"

    var json: JSONValue { flat(header, [("leases", .array(leases.map { .object([("id", .number($0.id))]) }))]) }

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        for lease in leases { fields.add("ID", lease.id) }
    }
}
