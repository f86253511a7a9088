import Foundation
import ServerCommands
import Testing

@testable import ClientCommands

/// The tables of `Sources/Manual/reference/commands.md` are generated from the help. HOLDFAST_REWRITE_MANUAL=1 writes them again.
@Suite struct CommandsPageTests {
    private static let page = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }
        .appending(path: "Sources/Manual/reference/commands.md")
    /// Everything from this line on is generated.
    private static let beginning = "<!-- Made by CommandsPageTests from the help. -->\n"

    @Test func `the reference has every command with its flags, and the exit codes`() throws {
        let parts = try String(contentsOf: Self.page, encoding: .utf8).components(separatedBy: Self.beginning)
        try #require(parts.count == 2)
        if ProcessInfo.processInfo.environment["HOLDFAST_REWRITE_MANUAL"] == "1" {
            return try (parts[0] + Self.beginning + Self.tables).write(to: Self.page, atomically: true, encoding: .utf8)
        }
        #expect(
            parts[1] == Self.tables, "HOLDFAST_REWRITE_MANUAL=1 swift test --filter CommandsPageTests writes it anew")
    }

    private static var tables: String {
        let sections = CommandTable(others: ProgramCommands(program: "holdfast").entries).sections
        let common = ClientOptions.flags.map { "`--\($0.name)`" }.joined(separator: " ")
        return sections.map { table($0.title, ["Command", "Does", "Flags"], $0.commands.flatMap { rows($0, "") }) }
            .joined()
            + "\n## Flags of all commands\n\n\(common)\n"
            + table("Exit codes", ["Code", "Meaning"], HelpText.exitCodes.map { [$0, $1] })
    }

    private static func rows(_ entry: CommandEntry, _ path: String) -> [[String]] {
        guard entry.commands.isEmpty else { return entry.commands.flatMap { rows($0, "\(path)\(entry.name) ") } }
        return [
            [
                "`\(path)\(HelpText.usage(entry))`", entry.summary,
                entry.flags.map { "`--\($0.name)`" }.joined(separator: " "),
            ]
        ]
    }

    private static func table(_ title: String, _ columns: [String], _ rows: [[String]]) -> String {
        func line(_ cells: [String]) -> String {
            "|" + cells.map { $0.replacing("|", with: "\\|") }.joined(separator: "|") + "|\n"
        }
        return "\n## \(title)\n\n" + ([columns, columns.map { _ in "---" }] + rows).map(line).joined()
    }
}
