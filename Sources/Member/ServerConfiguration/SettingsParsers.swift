/// Parsers of configuration files and values, for the fuzz targets.
package enum SettingsParsers {
    /// Parses the bytes of a configuration file, and creates settings from it.
    package static func settings(inFile bytes: [UInt8]) -> ServerSettings.Parsed {
        guard case .request(let request) = SettingsRequest.read(arguments: [], environment: [:]) else { return .usage }
        do throws(SettingsError) {
            let (settings, notes) = try request.settings(try ConfigurationFile(bytes, path: "settings.yaml"))
            return .run(settings, notes: notes)
        } catch {
            return .rejected(error)
        }
    }

    /// Parses a URL and prints it.
    package static func url(_ text: String) -> String? {
        (try? Endpoint.read(text[...], hosts: .anyName, allowsAnyPort: true))?.description
    }

    /// Parses a list of members and prints it.
    package static func members(_ text: String) -> String? {
        (try? InitialCluster.read(text, token: "", subject: "", for: ""))?.members.flatMap { member in
            member.peerURLs.map { "\(member.name)=\($0)" }
        }.joined(separator: ",")
    }
}
