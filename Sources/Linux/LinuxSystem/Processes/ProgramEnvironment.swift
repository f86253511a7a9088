internal import CLinux
internal import Glibc

/// The arguments and environment variables of this process. Only for the entry points of programs, and for their child processes.
///
/// They come from the C library. /proc may not be mounted, and a program with capabilities may not read its own files there.
public enum ProgramEnvironment {
    /// The path by which the program was started.
    public static var program: String { entries(clinux_arguments()).first.map(text) ?? "" }

    /// The arguments after the name of the program.
    public static var arguments: [String] { entries(clinux_arguments()).dropFirst().map(text) }

    public static func read() -> [String: String] { parse(entries(clinux_variables())) }

    /// Names the first argument, or variable with one of these prefixes, that is not valid UTF-8.
    public static func invalidText(inVariables prefixes: [String]) -> String? {
        func isInvalid(_ entry: [UInt8]) -> Bool { String(validating: entry, as: UTF8.self) == nil }
        if let index = entries(clinux_arguments()).dropFirst().firstIndex(where: isInvalid) {
            return "argument \(index)"
        }
        let invalid = entries(clinux_variables()).first { entry in
            prefixes.contains { entry.starts(with: $0.utf8) } && isInvalid(entry)
        }
        return invalid.map { text(Array($0.prefix { $0 != UInt8(ascii: "=") })) }
    }

    /// `NAME=value` as a C string. A variable of this process that is not UTF-8 gets its bytes back.
    package static func original(of variable: String) -> [CChar] {
        guard variable.unicodeScalars.contains("\u{FFFD}"),
            let entry = entries(clinux_variables()).first(where: { text($0) == variable })
        else { return Array(variable.utf8CString) }
        return entry.map { CChar(truncatingIfNeeded: $0) } + [0]
    }

    private static func text(_ bytes: [UInt8]) -> String { String(decoding: bytes, as: UTF8.self) }

    private static func entries(_ list: UnsafePointer<UnsafeMutablePointer<CChar>?>?) -> [[UInt8]] {
        var entries: [[UInt8]] = []
        while let entry = list?[entries.count] {
            entries.append(Array(UnsafeRawBufferPointer(start: entry, count: strlen(entry))))
        }
        return entries
    }

    /// Opens `/dev/null` for each standard stream that is closed. Otherwise a file or a socket would get its
    /// descriptor. Writes to it still fail.
    public static func openStandardStreams() {
        for descriptor in 0...STDERR_FILENO where fcntl(descriptor, F_GETFD) < 0 { _ = open("/dev/null", O_RDONLY) }
    }

    /// Parses strings of the form `NAME=value`. Ignores other strings. Of duplicates the first counts.
    static func parse(_ entries: [[UInt8]]) -> [String: String] {
        var variables: [String: String] = [:]
        for entry in entries {
            guard let equals = entry.firstIndex(of: UInt8(ascii: "=")), equals > entry.startIndex else { continue }
            let name = String(decoding: entry[..<equals], as: UTF8.self)
            if variables[name] == nil { variables[name] = String(decoding: entry[(equals + 1)...], as: UTF8.self) }
        }
        return variables
    }
}
