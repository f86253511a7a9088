internal import Determinism
internal import LinuxSystem
package import Observability
package import ServerConfiguration

/// Looks up the SRV records.
extension ServiceDiscovery {
    private static let tries = 30
    private static let pause: Duration = .seconds(1)

    /// The settings with the members that were found. Blocks for up to half a minute,
    /// because the records may be as new as the member. Call this before the member's loop runs.
    package static func complete(_ settings: ServerSettings, _ log: Logger) throws(StartError) -> ServerSettings {
        guard let discovery = settings.discovery, MemberFolder.isFirstStart(in: settings.dataDirectory) else {
            return settings
        }
        var reason = ""
        for attempt in 1...tries {
            do throws(ResolveError) {
                var completed = settings
                completed.initialCluster = try discovery.cluster(for: settings)
                log.info(
                    "found the members of the cluster in DNS",
                    [
                        "urls": .text(
                            completed.initialCluster.members.flatMap(\.peerURLs).map(\.description).joined(
                                separator: ","))
                    ])
                return completed
            } catch {
                reason = "\(error)"
                if attempt == 1 { log.warn("waiting for the cluster's SRV records in DNS", ["because": .text(reason)]) }
            }
            if attempt < tries { Clocks.sleep(pause) }
        }
        throw StartError("--discovery-srv: \(reason)", code: 1)
    }

    private func cluster(for settings: ServerSettings) throws(ResolveError) -> InitialCluster {
        var urls: [Endpoint] = []
        var failures: [String] = []
        for (name, isSecure) in names {
            switch ServiceRecord.lookUp(name) {
            case .success(let records):
                for record in records {
                    let text = "\(isSecure ? "https" : "http")://\(record.host):\(record.port)"
                    guard let url = try? Endpoint.read(text[...], hosts: .anyName) else {
                        throw ResolveError(name, "\(SettingsText.quoted(text)) is not a valid member URL")
                    }
                    urls.append(url)
                }
            case .failure(let failure): failures.append(failure.description)
            }
        }
        guard !urls.isEmpty else {
            throw ResolveError(domain, "no SRV records (\(failures.joined(separator: "; ")))")
        }
        return try cluster(of: urls, for: settings) { url in
            guard case .success(let addresses) = SocketAddress.resolve(url.place) else { return [] }
            return Set(addresses)
        }
    }

    /// The cluster of the members at these URLs. This member has those that lead to one of its own peer URLs.
    /// As in etcd, a record is dropped if its scheme differs from that of the own URL.
    func cluster(
        of urls: [Endpoint], for settings: ServerSettings, resolving: (Endpoint) -> Set<SocketAddress>
    ) throws(ResolveError) -> InitialCluster {
        let own = settings.advertisePeerURLs
        let ownPlaces = own.map { ($0, resolving($0)) }
        var list: [String] = []
        var isListed = false
        for url in urls {
            let match = ownPlaces.first { $0.0.place == url.place || !$0.1.isDisjoint(with: resolving(url)) }
            if let match {
                guard match.0.isSecure == url.isSecure else { continue }
                isListed = true
            }
            // The names of the other members are not known, and nothing depends on them.
            list.append("\(match == nil ? url.place : settings.name)=\(url)")
        }
        guard isListed else {
            throw ResolveError(
                domain,
                "no SRV record resolves to this member's \(own.map(\.description).joined(separator: ",")); found: \(urls.map(\.description).joined(separator: ","))"
            )
        }
        do throws(SettingsError) {
            return try InitialCluster.read(
                list.joined(separator: ","), token: settings.initialCluster.token, subject: "SRV records",
                for: settings.name)
        } catch {
            throw ResolveError(domain, error.description)
        }
    }
}
