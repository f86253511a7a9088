import Server
import ServerConfiguration
import Testing

/// Returns the settings and notes of a valid command line.
func accepted(
    _ arguments: [String], environment: [String: String] = [:], sourceLocation: SourceLocation = #_sourceLocation
) throws -> (settings: ServerSettings, notes: [String]) {
    let parsed = ServerSettings.parse(arguments: arguments, environment: environment)
    guard case .run(let settings, let notes) = parsed else {
        Issue.record("\(arguments) gives \(parsed)", sourceLocation: sourceLocation)
        throw NotAccepted()
    }
    return (settings, notes.map { "\($0.severity): \($0.text)" })
}

struct NotAccepted: Error {}

/// Returns the one-line error of an invalid command line; nil if it is valid.
func rejection(_ arguments: [String], environment: [String: String] = [:]) -> String? {
    guard case .rejected(let error) = ServerSettings.parse(arguments: arguments, environment: environment) else {
        return nil
    }
    return error.description
}

/// Returns the settings and notes that result from a configuration file with flags and environment variables.
func accepted(
    file text: String, _ arguments: [String] = [], environment: [String: String] = [:]
) throws(SettingsError) -> (settings: ServerSettings, notes: [String]) {
    guard case .request(let request) = SettingsRequest.read(arguments: arguments, environment: environment) else {
        throw SettingsError("arguments", "make no request")
    }
    let (settings, notes) = try request.settings(try ConfigurationFile(Array(text.utf8), path: "e.yml"))
    return (settings, notes.map { "\($0.severity): \($0.text)" })
}

func rejection(ofFile text: String, _ arguments: [String] = [], environment: [String: String] = [:]) -> String? {
    do throws(SettingsError) {
        _ = try accepted(file: text, arguments, environment: environment)
        return nil
    } catch {
        return error.description
    }
}
