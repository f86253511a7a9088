internal import ServerConfiguration
internal import TLS

/// What a run of `setup` changes for clients that reach all members under one name.
package struct Balancer: Sendable {
    private static let namesMax = 16

    /// The hosts that each member's certificate is for, beside its own. Nil keeps those of the last run.
    let names: [String]?
    /// The port to open at each member. Nil opens none, and closes none.
    let probePort: UInt16?

    /// - Parameter names: host names or IP addresses, separated by commas or blanks.
    package init(names: String?, probePort: UInt16?) throws(SetupError) {
        let words = names?.split { $0 == "," || $0.isWhitespace } ?? []
        let hosts = try words.map { word throws(SetupError) in try Self.host(word) }
        guard hosts.count <= Self.namesMax else { throw SetupError("at most \(Self.namesMax) names") }
        self.names = names == nil ? nil : Set(hosts).sorted()
        self.probePort = probePort
    }

    /// The host as a certificate has it.
    static func host(_ text: some StringProtocol) throws(SetupError) -> String {
        let forms = ["https://\(text):1", "https://[\(text)]:1"]
        guard let url = forms.compactMap({ try? Endpoint.read($0[...], hosts: .anyName) }).first, !url.isUnreachable
        else { throw SetupError("\"\(text)\" is no host name or IP address without a port, such as store.example") }
        return String(url.address.dropLast(url.address.hasSuffix(".") ? 1 : 0))
    }

    static func hosts(of certificate: CertificateFields?) -> [String] {
        (certificate?.hosts ?? "").split(separator: ",").compactMap { try? host($0.drop { $0 != ":" }.dropFirst()) }
    }
}

/// The port at which a member responds to probes without TLS and without a login.
///
/// Only the members' configurations record it, so an operator closes it by deleting the line.
extension Inventory {
    static let probeKey = "listen-metrics-urls"

    /// The port at which all these members listen as `--probe-port` has them do; nil if there is none.
    func probePort(of members: [PlannedMember]) throws -> UInt16? {
        let ports = try members.filter { try configuration(of: $0).exists }.map { member in
            Set(try urls(Self.probeKey, of: member).filter { $0 == member.probes(at: $0.port) }.map(\.port))
        }
        return ports.first?.filter { port in ports.allSatisfy { $0.contains(port) } }.min()
    }

    /// The members whose configurations need the line for this port. Throws if one has another such line.
    func lacking(probePort port: UInt16, among members: [PlannedMember]) throws -> [PlannedMember] {
        try members.filter { member in
            let (file, url) = (configuration(of: member), member.probes(at: port))
            guard try file.exists, try !urls(Self.probeKey, of: member).contains(url) else { return false }
            guard try setting(Self.probeKey, of: member).isEmpty else {
                throw SetupError(
                    unchanged: "\(file.path) has \(Self.probeKey) already. Add \(url) there, or delete the setting.")
            }
            return true
        }
    }
}
