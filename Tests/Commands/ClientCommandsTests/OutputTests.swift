import HoldfastTestServer
import TestKit
import Testing
import TimeTestKit

@testable import ClientCommands

@Suite(.ownThread) struct OutputTests {
    @Test func `a text takes one line, and bytes stay as they are`() {
        var lines = Lines("a\nb\r\u{1B}[1A\u{85}\u{2028}\u{202E}", "\tä \\")
        lines.add(Array("c\nd".utf8))
        expectEqual(lines.bytes, Array((#"a\nb\r\x1b[1A\u0085\u2028\u202e"# + "\n\tä \\\nc\nd\n").utf8))
    }

    @Test(arguments: [false, true])
    func `no name makes a row appear`(isTerminal: Bool) async throws {
        try await TestServer.run { server in
            let (shell, name) = (TestShell(endpoint: server.endpoint, isTerminal: isTerminal), "x\nforged")
            for line in [
                ["topic", "configure", name], ["partition", "configure", name, "--partitions=1"],
                ["role", "add", name], ["user", "add", name, "--no-password"], ["user", "grant-role", name, name],
                ["role", "grant-permission", name, "read", name],
            ] {
                let result = await shell.run(line)
                expectTrue(result.code == 0 && !result.output.contains("\nforged"), "\(line)")
            }
            for line in [
                ["topic", "list"], ["partition", "list"], ["role", "list"], ["user", "list"],
                ["role", "get", name], ["user", "get", name],
            ] {
                let output = await shell.run(line).output
                expectTrue(output.contains(#"x\nforged"#) && !output.contains("\nforged"), "\(line)")
            }
        }
    }
}
