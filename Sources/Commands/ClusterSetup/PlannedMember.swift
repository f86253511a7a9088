internal import ServerConfiguration

/// The name and the address of a member.
package struct PlannedMember: Equatable, Sendable {
    let name: String
    let client: Endpoint
    /// Whether it was added after the first run, and so joins a running cluster.
    var joins = false
    /// The name of its site; empty for the first.
    var site = ""

    /// Each site is a cluster, and its peers have a CA of their own.
    var peerCA: String { site.isEmpty ? "peer-ca" : "peer-ca-\(site)" }

    var peer: Endpoint { Endpoint(host: client.host, port: client.port + 1, isSecure: true) }

    /// Where it listens on a port. A machine often resolves its own name to a loopback address.
    func listening(at port: UInt16, isSecure: Bool = true) -> Endpoint {
        let host: Endpoint.Host = if case .name = client.host { .ipv4(0) } else { client.host }
        return Endpoint(host: host, port: port, isSecure: isSecure)
    }

    /// Without TLS, because a port with TLS asks for a client certificate.
    func probes(at port: UInt16) -> Endpoint { listening(at: port, isSecure: false) }

    /// Parses `NAME=HOST[:PORT]`, separated by commas or blanks.
    package static func list(_ text: String) throws(SetupError) -> [PlannedMember] {
        try text.split { $0 == "," || $0.isWhitespace }.map { item throws(SetupError) in try PlannedMember(item) }
    }

    init(_ text: Substring) throws(SetupError) {
        let parts = text.split(separator: "=", maxSplits: 1).map(String.init)
        guard parts.count == 2, !parts[1].contains("/") else {
            throw SetupError("\"\(text)\" is not of the form NAME=HOST or NAME=HOST:PORT, such as m1=10.0.0.1")
        }
        try SetupError.check(name: parts[0])
        let forms = [parts[1], "\(parts[1]):2379", "[\(parts[1])]:2379"]
        guard let client = forms.compactMap({ try? Endpoint.read("https://\($0)", hosts: .anyName) }).first,
            !client.isUnreachable, client.port < .max
        else { throw SetupError("\"\(parts[1])\" is no IP address or host name at which others reach \(parts[0])") }
        (name, self.client) = (parts[0], client)
    }
}
