package import ServerConfiguration

/// Parsers of command lines and configuration files, for the fuzz targets. No command is run.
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

    /// Parses the arguments after `gateway`. Returns the error, if there is one.
    package static func problem(onGateway arguments: [String]) -> String? {
        if case .rejected(let error) = ForwardingSettings.read(arguments) { "\(error)" } else { nil }
    }

    /// Parses the arguments after `snapshot`. Returns the error, if there is one.
    package static func problem(onSnapshot arguments: [String]) -> String? {
        do throws(SnapshotError) {
            _ = try SnapshotCommand(arguments)
            return nil
        } catch {
            return "\(error)"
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

    /// In nanoseconds.
    package static func duration(_ text: String) -> Int64? { SettingsText.readDuration(text) }
}
