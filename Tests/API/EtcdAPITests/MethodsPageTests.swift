import EtcdAPI
import HoldfastAPI
import ManualTestKit
import Testing

/// The table of `Methods.md` is generated from the rows.
@Suite struct MethodsPageTests {
    private static let beginning = "<!-- Made by MethodsPageTests from the rows of the methods. -->\n"

    @Test func `the page lists every method as its row says`() throws {
        let page = try GeneratedFile("Sources/Member/Services/Services.docc/Methods.md")
        let table =
            "| Method | JSON | Who | Kind | Also served |\n|---|---|---|---|---|\n" + AnyMethod.all.map(row).joined()
        try page.expect(table, after: Self.beginning)
    }

    private func row(_ method: AnyMethod) -> String {
        let who =
            switch method.access {
            case .everybody: "every client"
            case .anyUser: "every user"
            case .root: "root"
            case .byContents: "by permissions"
            }
        let kind =
            switch method.effect {
            case .read: "read"
            case .conditionalWrite: "conditional write"
            case .plainWrite: "plain write"
            case .login: "login"
            case .batch: "batch"
            }
        let conditions: [(MemberRequirements, String)] = [
            (.joined, "joining"), (.voter, "learner"), (.noMigration, "migration"),
            ([.noCorruptAlarm, .intactData], "corrupt"), (.floor, "below level 7"), (.current, "behind"),
        ]
        let served = conditions.filter { method.needs.isDisjoint(with: $0.0) }.map(\.1).joined(separator: ", ")
        let paths = method.jsonPaths.map { "`\($0)`" }.joined(separator: ", ")
        return "| `\(method.path)` | \(paths) | \(who) | \(kind) | \(served) |\n"
    }
}
