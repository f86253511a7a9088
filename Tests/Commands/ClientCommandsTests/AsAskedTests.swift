import Holdfast
import HoldfastTestServer
import TestKit
import Testing
import TimeTestKit

@testable import ClientCommands
@testable import CommandCore

/// Command lines that cannot be carried out as they are.
@Suite struct ContradictionTests {
    private func options(_ words: String, _ environment: [String: String] = [:]) throws -> ClientOptions {
        let parser = ArgumentParser(commands: CommandTable(others: []).commands, environment: environment)
        let arguments = ["get", "k"] + words.split(separator: " ").map(String.init)
        guard case .run(_, let line) = try parser.parse(arguments) else { throw UsageError("", "that is help") }
        return line.options
    }

    @Test(arguments: [
        ("--cacert ca", nil), ("--cacert ca --user a:b", nil), ("--user a:b", "a.test"), ("--user a", "a.test"),
        ("--cert c --cert-key k", "a.test"), ("--insecure-transport=false", "a.test"),
        ("--cacert ca --insecure-discovery=false", "a.test"),
    ])
    func `DNS cannot turn TLS off`(flags: String, certificateName: String?) throws {
        let options = try options("-d a.test \(flags)")
        let discovery = try #require(options.discovery)
        try expectEqual(discovery.select(from: ["https://a:1", "http://b:1"]).used, ["https://a:1"])
        #expect(throws: CommandError.self) { try discovery.select(from: ["http://b:1"]) }
        expectEqual(options.security.serverName, certificateName)
    }

    @Test(arguments: ["", "--user a:b --insecure-discovery"])
    func `DNS may name members without TLS if nothing asks for it, or a flag allows it`(flags: String) throws {
        let discovery = try #require(try options("-d a.test \(flags)").discovery)
        try expectEqual(discovery.select(from: ["http://b:1"]).used, ["http://b:1"])
    }

    @Test func `the flag for endpoints is never ignored`() throws {
        #expect(throws: UsageError.self) { try options("-d a.test --endpoints a:1") }
        let environment = ["ETCDCTL_DISCOVERY_SRV": "a.test"]
        let parent = try options("--endpoints a:1", environment)
        let child = try options("", environment.merging(parent.variables(beside: environment)) { $1 })
        for options in [parent, child] { expectTrue(options.discovery == nil && options.endpoints == ["a:1"]) }
    }

    @Test(
        arguments: [
            "--user shop:a:b", "--user shop --password a", "--user shop:", "--user=", "--user a:b --password c",
            "--user shop:secret",
        ],
        [[:], ["HOLDFAST_USER": "root", "HOLDFAST_PASSWORD": "secret"], ["ETCDCTL_USER": "root:secret"]])
    func `a program has the user of its command`(flags: String, environment: [String: String]) throws {
        let parent = try options(flags, environment)
        let child = try options("", environment.merging(parent.variables(beside: environment)) { $1 })
        expectTrue(child.user == parent.user && child.userToPrompt == nil)
    }

    @Test func `etcdctl with a certificate gets the user too`() throws {
        let environment = ["ETCDCTL_CERT": "root.pem"]
        let variables = try options("--user shop:a", environment).variables(beside: environment)
        expectTrue(variables["ETCDCTL_USER"] == "shop:a" && variables["ETCDCTL_PASSWORD"] == nil)
    }

    @Test func `a program that names another user does not get the password of a flag for it`() throws {
        let child = try options("--user bob", try options("--user root:secret").variables(beside: [:]))
        expectTrue(child.user == nil && child.userToPrompt == "bob")
    }

    @Test func `a user and a password from variables stay as they are`() throws {
        let environment = ["HOLDFAST_USER": "ann", "HOLDFAST_PASSWORD": "secret"]
        let variables = try options("", environment).variables(beside: environment)
        expectTrue(environment.allSatisfy { variables[$0.key] == $0.value })
    }

    @Test(arguments: [("-", "standard output"), ("backup.db.age", "--recipient")])
    func `a backup is not saved under a name that promises something else`(file: String, advice: String) async {
        let result = await TestShell(endpoint: "127.0.0.1:1").run("snapshot", "save", file, "--recipient=none")
        expectTrue(result.code == 2 && result.errors.contains(advice))
    }
}

extension ServedCommands {
    @Suite struct AsAskedTests {
        @Test func `no member is added under the name of another`() async throws {
            try await TestServer.run { server in
                let name = try await server.withClient { try await $0.members()[0].name }
                let result = await TestShell(endpoint: server.endpoint)
                    .run("member", "add", name, "--learner", "--peer-urls", "http://127.0.0.1:1")
                expectTrue(result.code == 1 && result.errors.contains("holdfast member remove"))
                try await expectEqual(server.withClient { try await $0.members().count }, 1)
            }
        }
    }
}
