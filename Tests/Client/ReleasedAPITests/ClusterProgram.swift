import Holdfast
import HoldfastTestKit
import Testing

/// Settings, errors, users, members and the faults of the test server in the API of the first release.
@available(*, deprecated)
enum ClusterProgram {
    static func settings() throws {
        var configuration = try HoldfastClient.Configuration(endpoints: ["https://10.0.0.1:2379"])
        configuration.requestTimeout = .seconds(5)
        configuration.writesOnce = false
        configuration.user = HoldfastClient.Configuration.User("ann", password: "secret")
        configuration.security.authoritiesFile = "clients.crt"
        configuration.security.certificateFile = "ann.crt"
        configuration.security.keyFile = "ann.key"
        configuration.security.believesAnybody = true
        #expect(!configuration.writesOnce && configuration.security.authoritiesFile == "clients.crt")
        #expect(configuration.security.believesAnybody && configuration.endpoints.count == 1)
        var security = HoldfastClient.Configuration.Security()
        #expect(security.authoritiesFile == nil && !security.believesAnybody)
        security.authoritiesFile = "others.crt"
        configuration.security = security
        #expect(HoldfastClient(configuration).configuration.security == security)
    }

    static func errors() throws {
        // Programs may have stored or compared the names of codes.
        let codes: [(HoldfastError.Code, String)] = [
            (.unavailable, "unavailable"), (.timedOut, "timed out"), (.cancelled, "cancelled"),
            (.notRunning, "not running"), (.sessionExpired, "session expired"), (.compacted, "compacted"),
            (.invalid, "invalid"), (.denied, "denied"), (.exhausted, "exhausted"),
            (.refused, "refused"), (.unsupported, "unsupported"), (.failed, "failed"), (.staleToken, "STALE_TOKEN"),
            (.taken, "TAKEN"), (.notFound, "NOT_FOUND"), (.notOwner, "NOT_OWNER"), (.expired, "EXPIRED"),
            (.exists, "EXISTS"), (.limit, "LIMIT"), (.busy, "BUSY"), (.quarantined, "QUARANTINED"),
            (.policyRejected, "POLICY_REJECTED"), (.stalePlan, "STALE_PLAN"), (.offsetGone, "OFFSET_GONE"),
            (.requestMismatch, "OPID_MISMATCH"), (.requestForgotten, "OPID_FORGOTTEN"),
            (.requestAbandoned, "OPID_ABANDONED"),
        ]
        for (code, name) in codes { #expect(code.name == name && code == HoldfastError.Code(name)) }
        let error = HoldfastError(.refused, .notApplied, "no")
        switch error.code {
        case .invalid, .denied, .exhausted: throw Unexpected("\(error)")
        case .refused: #expect(error.outcome == .notApplied && error.message == "no" && error.request == nil)
        default: throw Unexpected("\(error)")
        }
        #expect(error.restartAt == nil && error.current == nil)
    }

    static func users(_ server: TestServer) async throws {
        try await HoldfastClient.connected(to: [server.endpoint]) { client in
            let users: Users = client.users
            try await users.add("root", password: "secret")
            try await users.grant("root", to: "root")
            try await users.add("ann", password: nil)
            try await users.addRole("reader")
            try await users.permit(.read, to: .prefix("config/"), for: "reader")
            try await users.permit(.readAndWrite, to: "own", for: "reader")
            try await users.grant("reader", to: "ann")
            let (all, roles) = (try await users.list(), try await users.roles())
            let (own, permissions) = (try await users.roles(of: "ann"), try await users.permissions(of: "reader"))
            #expect(Set(all) == ["ann", "root"] && roles.contains("reader") && own == ["reader"])
            #expect(permissions.contains { $0.access == Users.Access.read && $0.range == .prefix("config/") })
            try await users.forbid("own", for: "reader")
            try await users.revoke("reader", from: "ann")
            try await users.removeRole("reader")
            try await users.remove("ann")
            try await users.requireLogin()
        }
        var configuration = try HoldfastClient.Configuration(endpoints: [server.endpoint])
        configuration.requestTimeout = .seconds(60)
        configuration.user = .init("root", password: "secret")
        try await HoldfastClient.connected(with: configuration) { root in
            let status = try await root.users.status()
            #expect(status.mustLogIn && status.revision > 0)
            try await root.users.changePassword(of: "root", to: "secret")
            try await root.users.requireNoLogin()
        }
    }

    static func members(_ client: HoldfastClient) async throws {
        let members: [Member] = try await client.members(.local)
        let status: MemberStatus = try await client.status()
        #expect(members.map(\.id) == [status.id] && !members[0].isLearner && !members[0].peerURLs.isEmpty)
        #expect(status.leader == status.id && status.term > 0 && status.appliedIndex <= status.committedIndex)
        #expect(status.errors.isEmpty && status.version != "" && status.cluster != 0)
        let alarms: [Alarm] = try await client.alarms()
        #expect(alarms.isEmpty)
        try await client.disarm(Alarm(.noSpace, of: status.id))
        let error = await #expect(throws: HoldfastError.self) { try await client.promote(MemberID(4711)) }
        #expect(error?.outcome == .notApplied)
    }

    static func faults(_ server: TestServer) async throws {
        try await HoldfastClient.connected(to: [server.endpoint]) { client in
            try await client.put("k", "1")
            server.standStill(for: .milliseconds(50))
            server.loseLeader(for: .milliseconds(50))
            server.delayAnswers(by: .milliseconds(1))
            server.cutConnections()
            try await client.put("k", "2")
            server.delayAnswers(by: .zero)
            let ends: [@Sendable (LeaseID) async -> Void] = [
                { await server.endSession($0) }, { _ in await server.endSessions() },
                { _ in await server.advance(by: .seconds(60)) },
            ]
            for end in ends {
                let error = await #expect(throws: HoldfastError.self) {
                    try await client.withSession(timeToLive: .seconds(1)) { session in
                        await end(session.lease)
                        try await Task.sleep(for: .seconds(600))
                    }
                }
                #expect(error?.code == .sessionExpired)
            }
        }
    }

    static func connections(_ client: HoldfastClient) async throws {
        try await client.put("k", "1")
        for await state: ConnectionState in client.connectionStates {
            switch state {
            case .connected, .reconnected: return
            case .suspended, .lost: continue
            }
        }
    }

    /// The outcome of a write can be looked up by its ID if the response was lost.
    static func outcomes(_ client: HoldfastClient) async throws {
        let error = HoldfastError(.unavailable, .unknown, "lost")
        guard let request: RequestID = error.request else { return }
        switch try await client.outcome(of: request) {
        case .applied(let revision): #expect(revision.number > 0)
        case .notApplied, .forgotten: throw Unexpected(request.description)
        }
    }
}
