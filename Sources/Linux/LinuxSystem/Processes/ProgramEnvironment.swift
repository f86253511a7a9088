internal import Glibc

/// The environment variables with which this process was started. Only for the entry points of programs, and for their child processes.
public enum ProgramEnvironment {
    private static let bytesMax = 8 << 20

    /// Reads the variables from /proc; empty if that is not mounted.
    public static func read() -> [String: String] { parse(bytes) }

    private static var bytes: [UInt8] {
        (try? File.open("/proc/self/environ", .read).readAll(bytesMax: bytesMax)) ?? []
    }

    /// Names the first argument, or variable with one of these prefixes, that a `String` would change.
    public static func invalidText(inVariables prefixes: [String]) -> String? {
        for index in (0..<Int(CommandLine.argc)).dropFirst() {
            if let text = CommandLine.unsafeArgv[index], String(validatingCString: text) == nil {
                return "argument \(index)"
            }
        }
        let invalid = bytes.split(separator: 0).first { entry in
            prefixes.contains { entry.starts(with: $0.utf8) } && String(validating: entry, as: UTF8.self) == nil
        }
        return invalid.map { String(decoding: $0.prefix { $0 != UInt8(ascii: "=") }, as: UTF8.self) }
    }

    /// `NAME=value` as a C string. A variable of this process that is not UTF-8 gets its bytes back.
    static func original(of variable: String) -> [CChar] {
        guard variable.unicodeScalars.contains("\u{FFFD}"),
            let entry = bytes.split(separator: 0).first(where: { String(decoding: $0, as: UTF8.self) == variable })
        else { return Array(variable.utf8CString) }
        return entry.map { CChar(truncatingIfNeeded: $0) } + [0]
    }

    /// Otherwise a file or a socket would take the place of one that is closed. Writes to it still fail.
    public static func openStandardStreams() {
        for descriptor in 0...STDERR_FILENO where fcntl(descriptor, F_GETFD) < 0 { _ = open("/dev/null", O_RDONLY) }
    }

    /// Parses strings of the form `NAME=value`, each terminated by a zero byte. Ignores other strings. Of duplicates the first counts.
    static func parse(_ bytes: [UInt8]) -> [String: String] {
        var variables: [String: String] = [:]
        for entry in bytes.split(separator: 0) {
            guard let equals = entry.firstIndex(of: UInt8(ascii: "=")), equals > entry.startIndex else { continue }
            let name = String(decoding: entry[..<equals], as: UTF8.self)
            if variables[name] == nil { variables[name] = String(decoding: entry[(equals + 1)...], as: UTF8.self) }
        }
        return variables
    }
}
