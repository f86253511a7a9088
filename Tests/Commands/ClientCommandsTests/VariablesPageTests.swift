import Foundation
import Testing

@testable import ClientCommands
@testable import ServerConfiguration

/// A member rejects a `HOLDFAST_` variable that it does not know. So it needs a list of those that the rest of Holdfast uses.
@Suite struct VariablesPageTests {
    private static let root = (0..<4).reduce(URL(filePath: #filePath)) { url, _ in url.deletingLastPathComponent() }

    private static func names() throws -> [String] {
        var names = Set(ClientOptions.flags.compactMap(\.variable))
        for folder in ["Sources/Client", "Sources/Commands", "Sources/Manual", "chaos", "cluster/Core"] {
            let files = FileManager.default.enumerator(
                at: root.appending(path: folder), includingPropertiesForKeys: nil)
            while let file = files?.nextObject() as? URL {
                guard ["swift", "py", "md"].contains(file.pathExtension) else { continue }
                for rest in try String(contentsOf: file, encoding: .utf8).components(separatedBy: "HOLDFAST_")
                    .dropFirst()
                {
                    names.insert("HOLDFAST_" + rest.prefix { $0.isUppercase || $0.isNumber || $0 == "_" })
                }
            }
        }
        let settings = FlagTable.rules.map { EnvironmentFlags.Owner.holdfast.variable(for: $0.name) }
        return names.subtracting(settings).filter { !$0.hasSuffix("_") }.sorted()
    }

    @Test func `no variable that the commands, the libraries or the manual name stops a member`() throws {
        let names = try Self.names()
        #expect(
            Set(names).isSuperset(of: ["HOLDFAST_PROGRAM", "HOLDFAST_ITEM", "HOLDFAST_CERT_KEY", "HOLDFAST_LOCK_NAME"]))
        guard ProcessInfo.processInfo.environment["HOLDFAST_REWRITE_MANUAL"] != "1" else { return try write(names) }
        #expect(
            OtherVariables.names == Set(names), "HOLDFAST_REWRITE_MANUAL=1 swift test --filter PageTests writes it anew"
        )
        for name in names {
            #expect(
                ServerSettings.parse(arguments: [], environment: [name: "1"]) == ServerSettings.parse(arguments: []))
        }
    }

    private func write(_ names: [String]) throws {
        let file = Self.root.appending(path: "Sources/Member/ServerConfiguration/Flags/OtherVariables.swift")
        let head = try String(contentsOf: file, encoding: .utf8).components(separatedBy: "= [\n")[0]
        let list = names.map { "        \"\($0)\",\n" }.joined()
        try "\(head)= [\n\(list)    ]\n}\n".write(to: file, atomically: true, encoding: .utf8)
    }
}
