internal import EtcdAPI

extension MemberListResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.MemberListResponse"

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add(members)
    }
}

extension MemberAddResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.MemberAddResponse"

    func write(to fields: inout ResponseFields) {
        fields.add(header)
        fields.add(member.map { [$0] } ?? [])
    }
}

extension MemberRemoveResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.MemberRemoveResponse"
}

extension MemberUpdateResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.MemberUpdateResponse"
}

extension MemberPromoteResponse: PrintableResponse {
    static let schemaName = "etcdserverpb.MemberPromoteResponse"
}
