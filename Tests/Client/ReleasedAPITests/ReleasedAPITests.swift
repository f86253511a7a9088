import Holdfast
import HoldfastTestKit
import Testing
import TimeTestKit

/// Programs written for the first released commit, 0b02eb4, must still compile and behave the same.
///
/// They use every name of the public API that has since been renamed. Never change them to newer names. They are marked as deprecated, because only
/// deprecated code can use deprecated names without a warning.
@Suite("Programs for the first release", .ownThread, .ownTime(.seconds(600))) struct ReleasedAPITests {
    @available(*, deprecated)
    @Test("keys, transactions and watches") func keys() async throws {
        try await withTestServer { client in
            try await KeysProgram.keys(client)
            try await KeysProgram.transactions(client)
            try await KeysProgram.watches(client)
        }
    }

    @available(*, deprecated)
    @Test("locks, leases, elections, fences and recipes") func locks() async throws {
        try await withTestServer { client in
            try await LocksProgram.locks(client)
            try await LocksProgram.leases(client)
            try await LocksProgram.elections(client)
            try await LocksProgram.fences(client)
            try await LocksProgram.recipes(client)
        }
    }

    @available(*, deprecated)
    @Test("topics, unique names and partitions") func registries() async throws {
        try await withTestServer { client in
            try await RegistriesProgram.topics(client)
            try await RegistriesProgram.names(client)
            try await RegistriesProgram.partitions(client)
        }
    }

    @available(*, deprecated)
    @Test("settings and errors") func values() throws {
        try ClusterProgram.settings()
        try ClusterProgram.errors()
    }

    @available(*, deprecated)
    @Test("users, members and faults of the test server") func cluster() async throws {
        try await TestServer.run { try await ClusterProgram.users($0) }
        try await TestServer.run { try await ClusterProgram.faults($0) }
        try await withTestServer { client in
            try await ClusterProgram.members(client)
            try await ClusterProgram.connections(client)
            try await ClusterProgram.outcomes(client)
        }
    }
}
