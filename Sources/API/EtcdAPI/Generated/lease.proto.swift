// swift-format-ignore-file
// Generated from Definitions/etcd/lease.proto. Change that file, and run `swift run APIGenerator`.

internal import Protobuf

/// etcdserverpb.Lease.
extension AnyMethod {
    /// Every user may use leases. Beyond that, the permissions for the attached keys decide.
    public static let leaseGrant = Method<LeaseGrantRequest, LeaseGrantResponse>(
        "/etcdserverpb.Lease/LeaseGrant", .unary, json: .etcd(["/v3/lease/grant"]), page: .none,
        access: .anyUser, effect: .conditionalWrite, needs: [.write])
    public static let leaseRevoke = Method<LeaseRevokeRequest, LeaseRevokeResponse>(
        "/etcdserverpb.Lease/LeaseRevoke", .unary, json: .etcd(["/v3/lease/revoke", "/v3/kv/lease/revoke"]), page: .none,
        access: .byContents, effect: .conditionalWrite, needs: [.write])
    public static let leaseKeepAlive = Method<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(
        "/etcdserverpb.Lease/LeaseKeepAlive", .bidirectional, json: .etcd(["/v3/lease/keepalive"]), page: .none,
        access: .anyUser, effect: .plainWrite, needs: MemberRequirements([.read]).subtracting([.noCorruptAlarm, .floor]))
    public static let leaseTimeToLive = Method<LeaseTimeToLiveRequest, LeaseTimeToLiveResponse>(
        "/etcdserverpb.Lease/LeaseTimeToLive", .unary, json: .etcd(["/v3/lease/timetolive", "/v3/kv/lease/timetolive"]), page: .none,
        access: .anyUser, effect: .read, needs: [.read])
    public static let leaseLeases = Method<LeaseLeasesRequest, LeaseLeasesResponse>(
        "/etcdserverpb.Lease/LeaseLeases", .unary, json: .etcd(["/v3/lease/leases", "/v3/kv/lease/leases"]), page: .none,
        access: .anyUser, effect: .read, needs: [.read])
}
