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

    /// The same without flags and variables, which etcd ignores beside a configuration file.
    public var withoutFlags: SettingsRequest {
        var request = withoutEtcdVariables
        (request.arguments, request.variables.holdfast) = ([], [])
        return request
    }

    /// The sources of flags, the one with the highest precedence first.
    private var places: [[GivenFlag]] { [arguments, variables.holdfast, variables.etcd] }

    /// The settings. A configuration file overrides the other sources, and `ETCD_` variables do not count beside it, as in etcd.
    public func settings(_ file: ConfigurationFile? = nil) throws(SettingsError) -> (ServerSettings, [SettingsNote]) {
        var notes = variables.notes + (file?.notes ?? [])
        let flags = try GivenFlag.merge(file.map { [$0.flags] + places.dropLast() } ?? places, &notes)
        if let file {
            for flag in variables.etcd where flag.rule.treatment != .supported(.configFile) {
                if let winner = flags.last(where: { $0.rule.setting == flag.rule.setting }) {
                    try flag.giveWay(to: winner, &notes)
                } else {
                    try flag.drop(
                        because: "as in etcd, ETCD_ variables do not count beside a configuration file",
                        wayOut: "move the setting to \(file.path)", &notes)
                }
            }
        }
        var values = FlagValues(file: file?.path)
        for flag in flags { try flag.apply(to: &values, &notes) }
        for unknown in variables.unknown + (file?.unknown ?? []) { notes.append(try unknown.check(beside: values)) }
        return (try ServerSettings.build(values, dialect, &notes), notes)
    }
}
