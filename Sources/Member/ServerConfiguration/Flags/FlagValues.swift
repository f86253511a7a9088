internal import Arguments

/// The supported flags that were given, with the subject for messages about each.
struct FlagValues {
    private var given: [SupportedFlag: GivenFlag] = [:]
    /// The configuration file that contains them.
    let file: String?

    init(file: String? = nil) { self.file = file }

    mutating func set(_ flag: SupportedFlag, _ value: GivenFlag) { given[flag] = value }

    func isSet(_ flag: SupportedFlag) -> Bool { given[flag] != nil }

    func isSet(named name: String) -> Bool { SupportedFlag(rawValue: name).map(isSet) ?? false }

    /// Whether the flag is given with another value than its default.
    func isRequested(_ flag: SupportedFlag) -> Bool { given[flag].map { $0.rule.isRequest($0.value) } ?? false }

    func text(_ flag: SupportedFlag) -> String? { given[flag]?.value }

    /// The start of a message about the flag: as the user wrote it, or the flag or key if it was not given.
    func subject(_ flag: SupportedFlag) -> String {
        given[flag]?.subject ?? file.map { "\($0): \(flag.rawValue)" } ?? "--\(flag.rawValue)"
    }

    /// The flag's integer, or `fallback` when it was not given.
    func integer(
        _ flag: SupportedFlag, in range: ClosedRange<Int64>, unit: String, else fallback: Int
    ) throws(SettingsError) -> Int {
        guard let text = text(flag) else { return fallback }
        guard let value = given[flag]?.rule.integer(text), range.contains(value) else {
            throw SettingsError(
                subject(flag),
                "must be from \(range.lowerBound) to \(range.upperBound)\(unit), not \(SettingsText.quoted(text))")
        }
        return Int(value)
    }

    /// The same for a flag of which etcd accepts any value: 0 and less select `fallback`, and the nearest limit replaces a value beyond the range.
    func integer(
        _ flag: SupportedFlag, near range: ClosedRange<Int64>, else fallback: Int, _ notes: inout [SettingsNote]
    ) -> Int {
        guard let given = given[flag] else { return fallback }
        let nanoseconds = given.rule.shape == .duration ? DurationText.nanoseconds(given.value) : nil
        guard let value = nanoseconds.map({ $0 > 0 ? max($0 / 1_000_000, 1) : 0 }) ?? given.rule.integer(given.value),
            value > 0
        else { return fallback }
        let used = min(max(value, range.lowerBound), range.upperBound)
        if used != value {
            notes.append(
                SettingsNote(
                    .warning, "\(given.subject) is beyond its limit: using \(used)\(nanoseconds == nil ? "" : "ms")"))
        }
        return Int(used)
    }

    /// The flag's duration in milliseconds, or `fallback` when it was not given.
    func milliseconds(
        _ flag: SupportedFlag, in range: ClosedRange<Int64>, else fallback: Int
    ) throws(SettingsError) -> Int {
        guard let text = text(flag) else { return fallback }
        guard let value = DurationText.nanoseconds(text), range.contains(value / 1_000_000) else {
            throw SettingsError(
                subject(flag),
                "must be from \(range.lowerBound)ms to \(range.upperBound)ms, not \(SettingsText.quoted(text))")
        }
        // Rounding could make it 0, which turns some checks off.
        guard value.isMultiple(of: 1_000_000) else {
            throw SettingsError(
                subject(flag),
                "must be a whole number of milliseconds, not \(SettingsText.quoted(text)). Give a unit such as s or h: in a file, a number without one is in nanoseconds"
            )
        }
        return Int(value / 1_000_000)
    }

    /// The flag's list of URLs, without duplicates, in the order given; nil when it was not given.
    func endpoints(_ flag: SupportedFlag, hosts: Endpoint.HostRule) throws(SettingsError) -> [Endpoint]? {
        guard let text = text(flag) else { return nil }
        return try endpoints(flag, text, hosts: hosts)
    }

    /// The flag's list of URLs for clients, among which may be Unix sockets.
    func clientPlaces(
        _ flag: SupportedFlag, hosts: Endpoint.HostRule
    ) throws(SettingsError) -> (endpoints: [Endpoint], files: [SocketFile])? {
        guard let text = text(flag) else { return nil }
        var files: [SocketFile] = []
        var rest: [String] = []
        for item in text.split(separator: ",", omittingEmptySubsequences: false).map(SettingsText.trimmed) {
            do throws(Endpoint.Malformed) {
                guard let file = try SocketFile.read(item) else {
                    rest.append(item)
                    continue
                }
                guard !files.contains(file) else { continue }
                guard !files.contains(where: { $0.path == file.path }) else {
                    throw Endpoint.Malformed(reason: "\(file) is listed twice")
                }
                files.append(file)
            } catch {
                throw SettingsError(subject(flag), error.reason)
            }
        }
        guard files.count <= SettingsLimits.urlsPerListMax else {
            throw SettingsError(subject(flag), "at most \(SettingsLimits.urlsPerListMax) URLs are allowed")
        }
        if !files.isEmpty, rest.isEmpty { return ([], files) }
        return (try endpoints(flag, rest.joined(separator: ","), hosts: hosts), files)
    }

    private func endpoints(
        _ flag: SupportedFlag, _ text: String, hosts: Endpoint.HostRule
    ) throws(SettingsError) -> [Endpoint] {
        var endpoints: [Endpoint] = []
        for item in text.split(separator: ",", omittingEmptySubsequences: false) {
            let endpoint: Endpoint
            do throws(Endpoint.Malformed) {
                endpoint = try Endpoint.read(SettingsText.trimmed(item)[...], hosts: hosts, allowsAnyPort: true)
            } catch {
                throw SettingsError(subject(flag), error.reason)
            }
            if !endpoints.contains(endpoint) { endpoints.append(endpoint) }
            guard endpoints.count <= SettingsLimits.urlsPerListMax else {
                throw SettingsError(subject(flag), "at most \(SettingsLimits.urlsPerListMax) URLs are allowed")
            }
        }
        return endpoints
    }

    /// The flag's text, not empty, of at most `bytesMax` bytes and without control characters.
    func line(_ flag: SupportedFlag, bytesMax: Int) throws(SettingsError) -> String? {
        guard let text = text(flag) else { return nil }
        guard (1...bytesMax).contains(text.utf8.count) else {
            throw SettingsError(subject(flag), "must be 1 to \(bytesMax) bytes long")
        }
        guard text.unicodeScalars.allSatisfy({ $0.value >= 0x20 && !(0x7F...0x9F).contains($0.value) }) else {
            throw SettingsError(subject(flag), "must not contain control characters")
        }
        return text
    }
}
