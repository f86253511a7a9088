import ManualTestKit
import Testing

@testable import ServerConfiguration

/// The tables of `configuration.md` are generated from the tables of flags.
@Suite struct ConfigurationPageTests {
    @Test func `the manual lists every flag, variable and key as the program knows them`() throws {
        try GeneratedFile("Sources/Manual/reference/configuration.md").expect(
            Self.tables, after: "<!-- Made by ConfigurationPageTests from the tables of flags. -->\n")
    }

    private static var tables: String {
        var text = ""
        for group in FlagTable.descriptions(for: .holdfast) {
            text += "\n## \(group.title)\n\n"
            text += Markdown.table(
                ["Flag", "Meaning", "Default"],
                group.flags.map { flag in
                    let (name, key) = (flag.flag.rawValue, ConfigurationKeys.key(of: flag.flag.rawValue))
                    return [
                        "`\(flag.usage)`" + (key == name ? "" : ", key `\(key)`"), Markdown.prose(flag.text),
                        flag.fallback.text.map(defaultText) ?? "",
                    ]
                })
        }
        text += "\n" + FlagTable.rules.compactMap(olderName).joined(separator: " ") + "\n"
        text += """

            ## Flags of etcd without effect

            These flags, variables and keys of etcd 3.4 to 3.6 are accepted with any valid value. They change nothing here, and the log says so.


            """
        text += Markdown.table(
            ["Flag", "Reason"],
            ignored.map { [$0.names.map { "`\($0)`" }.joined(separator: ", "), Markdown.prose($0.reason)] })
        text += """

            ## Flags of etcd that are rejected

            These are accepted with the value in the second column, which describes what Holdfast does anyway. Any other value stops the start with exit code 2, because ignoring it would be less safe than what was asked for.


            """
        text += Markdown.table(["Flag", "Accepted value", "Reason"], fixed)
        return text
    }

    private static func olderName(_ rule: FlagRule) -> String? {
        rule.setting == rule.name ? nil : "`--\(rule.name)` is an older name of `--\(rule.setting)`."
    }

    /// `--listen-client-urls` and `1000` are formatted as code, `this member alone` is not.
    private static func defaultText(_ text: String) -> String {
        text.contains(" ") || text == "none" || text == "any" || text.contains("'") ? Markdown.prose(text) : "`\(text)`"
    }

    private static var otherRules: [FlagRule] {
        FlagTable.rules + ConfigurationKeys.withoutFlag.values.sorted { $0.name < $1.name }
    }

    /// Flags with the same reason share a row.
    private static var ignored: [(names: [String], reason: String)] {
        var rows: [(names: [String], reason: String)] = []
        for rule in otherRules {
            let reason: String
            switch rule.treatment {
            case .withoutMeaning(let text), .fixed(_, let text): reason = text
            case .supported, .only: continue
            }
            if let row = rows.firstIndex(where: { $0.reason == reason }) {
                rows[row].names.append(rule.name)
            } else {
                rows.append(([rule.name], reason))
            }
        }
        return rows
    }

    /// Flags with the same reason and accepted value share a row.
    private static var fixed: [[String]] {
        var rows: [[String]] = []
        for rule in otherRules {
            guard case .only(let values, let reason) = rule.treatment else { continue }
            let accepted = values.map { $0.isEmpty ? "empty" : "`\($0)`" }.joined(separator: ", ")
            let rest = [accepted, Markdown.prose(reason)]
            if let row = rows.firstIndex(where: { Array($0.dropFirst()) == rest }) {
                rows[row][0] += ", `\(rule.name)`"
            } else {
                rows.append(["`\(rule.name)`"] + rest)
            }
        }
        return rows
    }
}
