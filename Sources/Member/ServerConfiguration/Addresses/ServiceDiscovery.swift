/// `--discovery-srv`: finds the members of a new cluster by SRV records in DNS.
///
/// Member IDs are derived from the URLs in the records, which are the same for every member. Only a first start uses them.
public struct ServiceDiscovery: Hashable, Sendable {
    public var domain: String
    /// The suffix that `--discovery-srv-name` adds to the names of the services.
    public var service: String

    /// The names to look up, and whether their records are for https.
    public var names: [(name: String, isSecure: Bool)] {
        let suffix = service.isEmpty ? "" : "-\(service)"
        return [
            ("_etcd-server-ssl\(suffix)._tcp.\(domain)", true), ("_etcd-server\(suffix)._tcp.\(domain)", false),
        ]
    }
}
