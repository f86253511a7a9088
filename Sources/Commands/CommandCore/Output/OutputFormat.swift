/// The format of a command's output.
package enum OutputFormat: String, CaseIterable, Hashable, Sendable {
    /// Lines of text for people and shell scripts, with keys and values unchanged.
    case simple
    /// One JSON object per line, with keys and values in base64, and with etcdctl's names.
    case json
    case table
    /// One line per field of the response, as `etcdctl -w fields` prints them.
    case fields
    /// The unchanged protobuf response.
    case protobuf

    /// The formats of commands whose output is not a single response of etcd's API.
    package static let common: [OutputFormat] = [.simple, .json, .table]
}
