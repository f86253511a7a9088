/// The flags from arguments and variables, before the configuration file that they may name is read.
public struct SettingsRequest {
    public enum Read {
        case request(SettingsRequest)
        case usage
        case version
        case rejected(SettingsError)
    }

    private var arguments: [GivenFlag]
    private var variables: EnvironmentFlags
    public var dialect = ServeDialect.holdfast

    private init(arguments: [GivenFlag], variables: EnvironmentFlags) {
        self.arguments = arguments
        self.variables = variables
    }

    public static func read(arguments: [String], environment: [String: String]) -> Read {
        switch CommandLineFlags.read(arguments) {
        case .flags(let flags):
            do throws(SettingsError) {
                return .request(SettingsRequest(arguments: flags, variables: try EnvironmentFlags(environment)))
            } catch {
                return .rejected(error)
            }
        case .usage: return .usage
        case .version: return .version
        case .rejected(let error): return .rejected(error)
        }
    }

    /// The flag or variable that names a configuration file.
    public var configurationFile: GivenFlag? {
        let given = places.joined().first { $0.rule.treatment == .supported(.configFile) }
        return given?.value.isEmpty == false ? given : nil
    }

    /// The same without `ETCD_` variables, as in earlier releases, which ignored them.
    public var withoutEtcdVariables: SettingsRequest {
        var request = self
        request.variables.etcd = []
        return request
    }

    /// The sources of flags, the one with the highest precedence first.
    private var places: [[GivenFlag]] { [arguments, variables.holdfast, variables.etcd] }

    /// The settings. With a configuration file only the file counts, as in etcd, and a note names the flags that are ignored.
    public func settings(_ file: ConfigurationFile? = nil) throws(SettingsError) -> (ServerSettings, [SettingsNote]) {
        var notes = variables.notes
        var values = FlagValues(file: file?.path)
        if let file {
            // An error on the command line stays one, even if the flag is ignored.
            for flag in arguments { try flag.checkShape() }
            let ignored = places.joined().filter { $0.rule.treatment != .supported(.configFile) }.map(\.subject)
            if !ignored.isEmpty {
                notes.append(
                    SettingsNote(
                        .warning,
                        "the settings come from \(file.path) alone; ignored: \(ignored.joined(separator: ", "))"))
            }
            notes += file.notes
            for flag in file.flags { try flag.apply(to: &values, &notes) }
        } else {
            for flag in GivenFlag.merge(places, &notes) { try flag.apply(to: &values, &notes) }
        }
        return (try ServerSettings.build(values, dialect, &notes), notes)
    }
}
