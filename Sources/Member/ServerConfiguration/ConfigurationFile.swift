internal import Arguments
internal import LinuxSystem
internal import YAML

/// A configuration file in etcd's format, YAML or JSON: `--config-file`.
///
/// Every key is a flag of ``FlagTable``, usually with the flag's name. etcd accepts only the types of its Go structures. Here a number may also
/// be in quotes, a text may be a number, a duration may be `2h`, and texts with commas may be lists. What etcd accepts has the same meaning here.
public struct ConfigurationFile {
    /// For messages.
    public var path: String
    var flags: [GivenFlag] = []
    var unknown: [UnknownSetting] = []
    var notes: [SettingsNote] = []
    /// How the key of each flag was written, with its section.
    private var spellings: [FlagRule: String] = [:]

    /// Parses the bytes of the file. An error names the line, the key and what is expected.
    public init(_ bytes: [UInt8], path: String) throws(SettingsError) {
        self.path = path.utf8.allSatisfy { $0 >= 0x20 && $0 != 0x7F } ? path : SettingsText.quoted(path)
        let text: String
        do throws(FileText.EncodingError) {
            text = String(decoding: try FileText.utf8(bytes), as: UTF8.self)
        } catch {
            throw SettingsError("\(self.path), line \(error.line)", error.reason)
        }
        let document: YAMLNode?
        do throws(YAMLError) {
            document = try YAMLReader.read(text)
        } catch {
            throw SettingsError("\(self.path), line \(error.line)", error.reason)
        }
        guard let document else { return }
        guard case .map(let entries) = document.content else {
            if case .scalar(let scalar) = document.content, scalar.isNull { return }
            throw SettingsError("\(self.path), line \(document.line)", "must hold settings of the form key: value")
        }
        try read(entries, in: "")
    }

    private mutating func read(_ entries: [YAMLEntry], in section: String) throws(SettingsError) {
        for entry in entries {
            // Go ignores the case of keys. Of two with the same spelling it uses the last.
            let key = entry.key.lowercased()
            let subject = "\(path), line \(entry.line): \(section)\(SettingsText.plain(entry.key))"
            switch ConfigurationKeys.meaning(of: key, in: section) {
            case .flag(let rule):
                let value = try Self.value(entry.value, for: rule, subject)
                try add(
                    GivenFlag(rule: rule, value: value ?? "", subject: subject), isEmpty: value == nil,
                    spelled: section + entry.key)
            case .section:
                switch entry.value.content {
                case .map(let entries): try read(entries, in: "\(section)\(key).")
                case .scalar(let scalar) where scalar.isNull: break
                case .scalar, .list: throw SettingsError(subject, "needs keys below it, indented further")
                }
            case .unknown(let near):
                var (value, isSection) = ("keys", false)
                if case .map(let entries) = entry.value.content { isSection = !entries.isEmpty }
                if case .scalar(let scalar) = entry.value.content { value = scalar.isNull ? "" : scalar.text }
                unknown.append(
                    UnknownSetting(
                        subject: subject, name: key.replacing("_", with: "-"), value: value,
                        source: .key(section: section), near: near, isSection: isSection))
            }
        }
    }

    /// Of two keys for one setting the later one counts, even if it is empty.
    ///
    /// If they are spelled differently, etcd reads only one, so neither turns off a protection that the other asks for.
    private mutating func add(_ flag: GivenFlag, isEmpty: Bool, spelled key: String) throws(SettingsError) {
        let rule = flag.rule
        if let earlier = flags.first(where: { $0.rule == rule }) {
            if spellings[rule] != key, rule.stake == .protection, !rule.isRequest(flag.value),
                rule.isRequest(earlier.value)
            {
                return try flag.giveWay(to: earlier, &notes)
            }
            try earlier.giveWay(to: flag, &notes)
        }
        spellings[rule] = key
        flags.removeAll { $0.rule == rule }
        if !isEmpty { flags.append(flag) }
    }

    /// The value in the form that the flag expects; nil if it is empty, which keeps the default.
    private static func value(
        _ node: YAMLNode, for rule: FlagRule, _ subject: String
    ) throws(SettingsError) -> String? {
        let scalar: YAMLScalar
        switch node.content {
        case .scalar(let found): scalar = found
        case .map: throw SettingsError(subject, "needs \(rule.shapeText), not keys")
        case .list(let items):
            guard rule.shape == .text, ConfigurationKeys.listed.contains(rule.name) else {
                throw SettingsError(subject, "needs \(rule.shapeText), not a list")
            }
            var texts: [String] = []
            for item in items {
                guard case .scalar(let text) = item.content, !text.isNull else {
                    throw SettingsError(subject, "needs a list of texts")
                }
                texts.append(SettingsText.trimmed(text.text))
            }
            return texts.isEmpty && !rule.keepsEmptyValue ? nil : texts.joined(separator: ",")
        }
        let text = SettingsText.trimmed(scalar.text)
        guard !scalar.isNull, !text.isEmpty else { return rule.keepsEmptyValue ? "" : nil }
        switch rule.shape {
        case .text: return text
        case .boolean:
            guard let boolean = scalar.boolean ?? SettingsText.readBool(text) else { break }
            return boolean ? "true" : "false"
        case .integer:
            if let integer = scalar.wholeNumber { return String(integer) }
            if SettingsText.readInteger(text) != nil, !text.hasPrefix("0") { return text }
        case .time:
            if let integer = scalar.wholeNumber { return String(integer) }
            if DurationText.nanoseconds(text) != nil, rule.accepts(text) { return text }
        case .duration:
            // A number without a unit is in nanoseconds, as in Go's decoder.
            if let nanoseconds = scalar.wholeNumber { return nanoseconds == 0 ? "0" : "\(nanoseconds)ns" }
            if DurationText.nanoseconds(text) != nil { return text }
        }
        throw SettingsError(subject, "needs \(rule.shapeText), not \(SettingsText.quoted(text))")
    }
}
