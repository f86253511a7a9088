import Foundation
import Testing

@testable import Server
@testable import ServerConfiguration

/// The tables of `Sources/Manual/reference/configuration.md` are generated from the tables of flags. HOLDFAST_REWRITE_MANUAL=1 writes them again.
@Suite struct ConfigurationPageTests {
    private static let page = (0..<5).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        .appending(path: "Sources/Manual/reference/configuration.md")
    /// Everything from this line on is generated.
    private static let beginning = "<!-- Made by ConfigurationPageTests from the tables of flags. -->\n"

    @Test("the manual lists every flag, variable and key as the program knows them")
    func page() throws {
        let text = try String(contentsOf: Self.page, encoding: .utf8)
        let parts = text.components(separatedBy: Self.beginning)
        try #require(parts.count == 2)
        if ProcessInfo.processInfo.environment["HOLDFAST_REWRITE_MANUAL"] == "1" {
            try (parts[0] + Self.beginning + Self.tables).write(to: Self.page, atomically: true, encoding: .utf8)
            return
        }
        #expect(
            parts[1] == Self.tables,
            "HOLDFAST_REWRITE_MANUAL=1 swift test --filter ConfigurationPageTests writes it anew")
    }

    @Test("the defaults that the help and the manual state are those of a member")
    func defaults() throws {
        for flag in Self.descriptions {
            guard case .value(let value) = flag.fallback else { continue }
            let (settings, _) = try accepted(["--data-dir=default.holdfast", "--\(flag.flag.rawValue)=\(value)"])
            #expect(settings == ServerSettings(), "--\(flag.flag.rawValue)=\(value)")
        }
    }

    @Test("settings of backups that differ from the defaults need a directory")
    func backups() throws {
        guard case .rejected(let error) = ServerSettings.parse(arguments: ["--backup-keep=3"]) else {
            Issue.record("it is accepted")
            return
        }
        #expect("\(error)".contains("--backup-directory"))
        let (settings, _) = try accepted(["--backup-directory=b", "--backup-keep=3", "--backup-interval=2m"])
        #expect(settings.backups?.keep == 3 && settings.backups?.intervalSeconds == 120)
    }

    private static let descriptions = FlagTable.descriptions(for: .holdfast).flatMap(\.flags)

    // MARK: Tables

    private static var tables: String {
        var text = ""
        for group in FlagTable.descriptions(for: .holdfast) {
            text += "\n## \(group.title)\n\n"
            text += table(
                ["Flag", "Meaning", "Default"],
                group.flags.map { flag in
                    let (name, key) = (flag.flag.rawValue, ConfigurationKeys.key(of: flag.flag.rawValue))
                    return [
                        "`\(flag.usage)`" + (key == name ? "" : ", key `\(key)`"), escaped(flag.text),
                        flag.fallback.text.map(defaultText) ?? "",
                    ]
                })
        }
        text += "\n" + FlagTable.rules.compactMap(olderName).joined(separator: " ") + "\n"
        text += """

            ## Flags of etcd without effect

            These flags, variables and keys of etcd 3.4 to 3.6 are accepted with any valid value. They change nothing here, and the log says so.


            """
        text += table(
            ["Flag", "Reason"],
            ignored.map { [$0.names.map { "`\($0)`" }.joined(separator: ", "), escaped($0.reason)] })
        text += """

            ## Flags of etcd that are rejected

            These are accepted with the value in the second column, which describes what Holdfast does anyway. Any other value stops the start with exit code 2, because ignoring it would be less safe than what was asked for.


            """
        text += table(["Flag", "Accepted value", "Reason"], fixed)
        return text
    }

    private static func olderName(_ rule: FlagRule) -> String? {
        rule.setting == rule.name ? nil : "`--\(rule.name)` is an older name of `--\(rule.setting)`."
    }

    /// `--listen-client-urls` and `1000` are formatted as code, `this member alone` is not.
    private static func defaultText(_ text: String) -> String {
        text.contains(" ") || text == "none" || text == "any" || text.contains("'") ? escaped(text) : "`\(text)`"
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
            let rest = [accepted, escaped(reason)]
            if let row = rows.firstIndex(where: { Array($0.dropFirst()) == rest }) {
                rows[row][0] += ", `\(rule.name)`"
            } else {
                rows.append(["`\(rule.name)`"] + rest)
            }
        }
        return rows
    }

    private static func table(_ titles: [String], _ rows: [[String]]) -> String {
        ([titles, titles.map { _ in "---" }] + rows)
            .map { row in
                row[0] == "---"
                    ? "|" + row.joined(separator: "|") + "|\n" : "| " + row.joined(separator: " | ") + " |\n"
            }.joined()
    }

    /// Formats flags, patterns and similar words as code.
    private static func escaped(_ text: String) -> String {
        text.split(separator: " ").map { word in
            guard word.hasPrefix("--") || word.contains(where: { "*_=/".contains($0) }) else { return String(word) }
            var code = word.drop { $0 == "(" }
            while code.last.map(",.;:)".contains) == true { code.removeLast() }
            return String(word).replacing(code, with: "`\(code)`")
        }.joined(separator: " ")
    }
}
