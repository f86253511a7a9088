import Holdfast
import HoldfastTestKit
import Testing
import TimeTestKit

@Suite(.ownThread, .ownTime(.seconds(600))) struct ApplicationPermissionTests {
    @Test func `feeds, queues and transactions need the permissions that the manual names, and no others`() async throws
    {
        try await TestServer.run { server in
            try await server.withClient { client in
                let users = client.users
                for name in ["root", "app"] { try await users.add(name, password: "secret") }
                try await users.addRole("app")
                let ranges: [KeyRange] =
                    ["holdfast/feeds/own"]
                    + ["data/", "jobs/", "jobs.taken/", "jobs.attempts/", "jobs.failed/"].map { .prefix(Key($0)) }
                for range in ranges { try await users.grantPermission(.readAndWrite, on: range, to: "app") }
                for name in ["root", "app"] { try await users.grant(name, to: name) }
                try await users.enableAuthentication()
            }
            var configuration = try HoldfastClient.Configuration.forTests(server.endpoint)
            configuration.user = .init("app", password: "secret")
            try await HoldfastClient.connected(with: configuration) { client in
                let feed = client.changeFeed("own", of: .prefix("data/"))
                try await feed.commit(try await feed.snapshot())
                try await client.transaction { t in
                    t.put("data/count", "\(try await t.range(.prefix("data/")).count)")
                    t.put("item", into: client.queue("jobs"))
                }
                try await feed.withChanges { changes in
                    for try await batch in changes { return try await changes.commit(batch) }
                }
                #expect(try await client.withSession { try await client.queue("jobs").workOnce(in: $0) { _ in } })
                let denied = [
                    try await failure {
                        try await client.changeFeed("other", of: .prefix("data/")).follow { _ in
                        } apply: { _, _ in
                        }
                    },
                    try await failure { try await client.queue("mail").work { _ in } },
                    try await failure { try await client.transaction { _ = try await $0.range(.all) } },
                ]
                #expect(denied.map { $0?.code } == [.permissionDenied, .permissionDenied, .permissionDenied])
            }
        }
    }
}
