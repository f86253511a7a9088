import Arguments
import ManualTestKit
import ServerCommands
import Testing

@testable import ClientCommands
@testable import CommandCore
@testable import BenchCommands

/// `commands.md` is generated from the help.
@Suite struct CommandsPageTests {
    private typealias Command = (path: String, entry: CommandEntry)

    /// Flags that several commands share. Each set has one section.
    private static let shared: [(title: String, flags: [any FlagDescription])] = [
        ("Flags for a program", SupervisedProgram.stopFlags),
        ("Flags for health checks", SupervisedProgram.healthFlags),
        ("Flags for a second cluster", DestinationCluster.flags), ("Flags for benchmarks", BenchPlan.flags),
    ]

    @Test func `the reference explains every command and every flag`() throws {
        let sections = CommandTable(others: ProgramCommands(program: "holdfast").entries).sections
        let commands = sections.map { Self.section($0.title, $0.commands.flatMap { Self.leaves($0, "") }) }
        let flags = [("Flags of all commands", ClientOptions.flags)] + Self.shared.map { ($0.title, $0.flags) }
        try GeneratedFile("Sources/Manual/reference/commands.md").expect(
            (commands + flags.map { "\n## \($0)\n\n" + Self.table($1) }).joined(),
            after: "<!-- Made by CommandsPageTests from the help. -->\n")
    }

    private static func leaves(_ entry: CommandEntry, _ path: String) -> [Command] {
        entry.commands.isEmpty ? [(path, entry)] : entry.commands.flatMap { leaves($0, "\(path)\(entry.name) ") }
    }

    /// A table of the commands, and then the flags of each.
    private static func section(_ title: String, _ commands: [Command]) -> String {
        let rows = commands.map { path, entry -> [String] in
            let usage = "`\(path)\(HelpText.usage(entry))`"
            let linked = entry.flags.isEmpty ? usage : "[\(usage)](#\(anchor(heading(path, entry))))"
            return [linked, Markdown.prose(entry.summary)]
        }
        let flags = commands.filter { !$0.entry.flags.isEmpty }.map {
            "\n### \(heading($0.path, $0.entry))\n" + flagText($0.entry.flags)
        }
        return "\n## \(title)\n\n" + Markdown.table(["Command", "Purpose"], rows) + flags.joined()
    }

    private static func flagText(_ flags: [any FlagDescription]) -> String {
        func isSame(_ first: any FlagDescription, _ second: any FlagDescription) -> Bool {
            first.name == second.name && first.summary == second.summary
        }
        let sets = shared.filter { set in set.flags.allSatisfy { flag in flags.contains { isSame($0, flag) } } }
        let own = flags.filter { flag in !sets.contains { set in set.flags.contains { isSame($0, flag) } } }
        let links = sets.map { "[\($0.title.lowercased())](#\(anchor($0.title)))" }.joined(separator: ", and the ")
        guard !own.isEmpty else { return "\nIt has the \(links).\n" }
        return "\n" + table(own) + (sets.isEmpty ? "" : "\nIt also has the \(links).\n")
    }

    private static func table(_ flags: [any FlagDescription]) -> String {
        Markdown.table(["Flag", "Meaning"], flags.map { ["`\($0.usage)`", Markdown.prose($0.summary)] })
    }

    private static func heading(_ path: String, _ entry: CommandEntry) -> String { "holdfast \(path)\(entry.name)" }

    private static func anchor(_ heading: String) -> String { heading.lowercased().replacing(" ", with: "-") }
}
