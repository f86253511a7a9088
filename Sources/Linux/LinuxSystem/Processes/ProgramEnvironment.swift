/// The environment variables with which this process was started. Only for the entry points of programs, and for their child processes.
public enum ProgramEnvironment {
    private static let bytesMax = 8 << 20

    /// Reads the variables from /proc; empty if that is not mounted.
    public static func read() -> [String: String] {
        guard let bytes = try? File.open("/proc/self/environ", .read).readAll(bytesMax: bytesMax) else { return [:] }
        return parse(bytes)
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
