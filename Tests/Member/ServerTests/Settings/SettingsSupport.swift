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
