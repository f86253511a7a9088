internal import Server
internal import ServerConfiguration

/// Where `snapshot restore` finds the name, the directory and the peers of its member.
enum RestoredMember: Equatable {
    case flags(ServerSettings)
    /// The path of a `--config-file`.
    case file(String)

    /// Reads a file as `serve` does at a first start, so that both mean the same member.
    func settings() throws(SnapshotError) -> ServerSettings {
        switch self {
        case .flags(let settings): return settings
        case .file(let path):
            guard !path.isEmpty,
                case .request(let request) = SettingsRequest.read(arguments: ["--config-file", path], environment: [:])
            else { throw SnapshotError("--config-file: the path is not valid") }
            let settings: ServerSettings
            do throws(SettingsError) {
                settings = try request.settings(ServeProgram.configurationFile(of: request)).0
                if let error = settings.firstStartError { throw error }
            } catch {
                throw SnapshotError("\(error)")
            }
            guard settings.discovery == nil else {
                throw SnapshotError(
                    "--config-file: it has discovery-srv, and a restore needs the list of members. Use --initial-cluster"
                )
            }
            return settings
        }
    }
}
