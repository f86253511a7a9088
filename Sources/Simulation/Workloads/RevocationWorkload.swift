internal import Bytes
internal import EtcdAPI
internal import Holdfast
package import HoldfastAPI

/// Gives a new user a permission, and takes it away in one of the five ways, while the user is logged in and watches.
package final class RevocationWorkload: Workload {
    /// What is taken away.
    private enum Way: CaseIterable { case permission, grant, role, user, password }

    package static let needsAuthentication = true
    private let host: WorkloadHost
    private let lastUser = Guarded(0)

    package init(_ host: WorkloadHost) { self.host = host }

    package func work(_ worker: Worker) async throws {
        // A change of users has no request ID, so a retry may find it done.
        try await worker.takeTurns(every: .seconds(4), expecting: [.conflict]) {
            let (users, name) = (worker.client.users, "user-\(lastUser.next())")
            let key = Key("private/\(name)")
            try await users.add(name, password: "first")
            try await users.addRole(name)
            try await users.grantPermission(.readAndWrite, on: .key(key), to: name)
            try await users.grant(name, to: name)
            let (roles, permissions) = (try await users.roles(of: name), try await users.permissions(of: name))
            let (all, allRoles) = (try await users.list(), try await users.roles())
            if roles != [name] || permissions.map(\.range) != [.key(key)] || !all.contains(name)
                || !allRoles.contains(name)
            {
                host.violate(.noLostWrite, "\(name) has \(roles) and \(permissions)")
            }
            var configuration = worker.client.configuration
            configuration.user = .init(name, password: "first")
            if worker.happens(oneIn: 4) {
                configuration = try HoldfastClient.Configuration(endpoints: [worker.pick(configuration.endpoints)])
                configuration.user = .init(name, password: "first")
                return try await HoldfastClient.connected(with: configuration) {
                    try await outlivePassword(as: name, $0, worker)
                }
            }
            try await HoldfastClient.connected(with: configuration) {
                switch worker.draw(below: 6) {
                case 0..<3: try await resignWithoutPermission(as: name, $0, worker)
                case 3: try await leadWithoutReading(as: name, $0, worker)
                case 4: try await followWithoutLock(key, as: name, $0, worker)
                default: return try await passName(key, of: name, $0, worker)
                }
                try await watch(key, as: name, $0, worker)
            }
        }
    }

    /// Creates a new user with the old user's name. The model checks that its write is not taken for a retry of the old
    /// user's.
    private func passName(_ key: Key, of name: String, _ user: HoldfastClient, _ worker: Worker) async throws {
        let (users, id) = (worker.client.users, RequestID("install"))
        try await user.put(key, "installed", id: id)
        try await users.remove(name)
        try await users.add(name, password: "second")
        try await users.grant(name, to: name)
        var configuration = user.configuration
        configuration.user = .init(name, password: "second")
        try await HoldfastClient.connected(with: configuration) { _ = try await $0.put(key, "installed", id: id) }
        if (try? await user.get(key)) != nil { host.violate(.permission, "a login has passed to the new user \(name)") }
        // Invented certificates: the simulation has no TLS, so no client uses them.
        _ = try await worker.client.change(.certificatesAccept, .invented(for: name + "-kept", of: name))
        _ = try await worker.client.change(.certificatesRevoke, .invented(for: name))
    }

    /// The user cannot log in again, so its session lasts only because the member knows its renewals.
    private func outlivePassword(as name: String, _ user: HoldfastClient, _ worker: Worker) async throws {
        let (began, pauses, key) = (host.now, host.pausesOfCaller, Key("private/\(name)"))
        let hasChanged = Guarded(false)
        func isCalm() -> Bool {
            // An operator ends such renewals by clearing the auth tokens. A member reacts to that within a second.
            host.calmSince.map { $0 + .seconds(2) < began } == true && host.pausesOfCaller == pauses
                && !host.hasTinyStore && host.lastClearOfTokens.map { $0 + .seconds(1) > began } != true
        }
        do {
            try await user.withSession(timeToLive: .seconds(3)) { session in
                try await user.put(key, "held", lease: session.lease)
                try await user.clock.sleep(for: .seconds(2))
                try await worker.client.users.changePassword(of: name, to: "second")
                hasChanged.change { $0 = true }
                try await user.clock.sleep(for: .seconds(4))
                hasChanged.change { $0 = false }
            }
        } catch {
            guard hasChanged.value, isCalm(), !Task.isCancelled, !host.isCallerDead else { throw error }
            return host.violate(.leaseLasts, "the session of \(name) has ended with its password: \(error)")
        }
        guard try await worker.client.get(key).content != nil, isCalm(), !host.isCallerDead else { return }
        host.violate(.leftBehind, "the session of \(name) has ended after its new password, and left its key")
    }

    /// The user lacks its role while it resigns, and wins the election again when it has the role back.
    private func resignWithoutPermission(as name: String, _ user: HoldfastClient, _ worker: Worker) async throws {
        let (users, election) = (worker.client.users, Key("private/\(name)/leader"))
        try await users.grantPermission(.readAndWrite, on: .prefix(Key("\(election)/")), to: name)
        try await user.withSession { [host] session in
            let first = Guarded<FencingToken?>(nil)
            // The revocation has a task of its own, because it must not carry the winner's token.
            try await withThrowingTaskGroup(of: Void.self) { group in
                group.addTask {
                    try await session.withLeadership(of: election, announcing: "") { leadership in
                        first.change { $0 = leadership.token }
                        try await user.clock.sleep(for: .seconds(3_600))
                    }
                }
                group.addTask {
                    while first.value == nil { try await user.clock.sleep(for: .milliseconds(20)) }
                    try await users.revoke(name, from: name)
                }
                defer { group.cancelAll() }
                try await group.next()
            }
            try await users.grant(name, to: name)
            let granted = host.now
            while try await worker.client.count(.prefix(Key("\(election)/"))).content > 0 {
                if let calm = host.calmSince, max(calm, granted) + .seconds(5) < host.now {
                    return host.violate(.leftBehind, "\(name) still leads, because its resignation was denied once")
                }
                try await user.clock.sleep(for: .milliseconds(200))
            }
            let second = try await session.withLeadership(of: election, announcing: "") { $0.token }
            if second == first.value { host.violate(.fencing, "\(name) has led twice with \(second)") }
        }
    }

    /// The user can still renew its lease, but would not notice the deletion of its key. So it must stop acting as the
    /// election's winner.
    private func leadWithoutReading(as name: String, _ user: HoldfastClient, _ worker: Worker) async throws {
        let (users, election, isLeading) = (worker.client.users, Key("private/\(name)/leader"), Guarded(false))
        try await users.grantPermission(.readAndWrite, on: .prefix(Key("\(election)/")), to: name)
        try await withThrowingTaskGroup(of: Void.self) { [host] group in
            group.addTask {
                try await user.withSession { session in
                    try await session.withLeadership(of: election, announcing: "") { _ in
                        isLeading.change { $0 = true }
                        defer { isLeading.change { $0 = false } }
                        try await user.clock.sleep(for: .seconds(3_600))
                    }
                }
            }
            group.addTask {
                while !isLeading.value { try await user.clock.sleep(for: .milliseconds(20)) }
                try await users.grantPermission(.write, on: .prefix(Key("\(election)/")), to: name)
                var (since, pauses) = (host.now, host.pausesOfCaller)
                while isLeading.value, !host.isCallerDead {
                    if pauses != host.pausesOfCaller { (since, pauses) = (host.now, host.pausesOfCaller) }
                    if let calm = host.calmSince, max(calm, since) + .seconds(10) < host.now {
                        return host.violate(.permission, "\(name) still leads, although it may not read its key")
                    }
                    try await user.clock.sleep(for: .milliseconds(200))
                }
            }
            defer { group.cancelAll() }
            try await group.next()
        }
    }

    /// The user may write the position of a feed, but not take its lock. So it must process nothing.
    private func followWithoutLock(_ key: Key, as name: String, _ user: HoldfastClient, _ worker: Worker) async throws {
        try await worker.client.users.grantPermission(.readAndWrite, on: .key(Key("holdfast/feeds/\(name)")), to: name)
        do {
            try await user.changeFeed(name, of: .key(key)).follow { _ in
                host.violate(.permission, "\(name) follows a feed without its lock")
                throw CancellationError()
            } apply: { _, _ in
            }
        } catch let error as HoldfastError where error.kind == .permissionDenied {
            host.log("\(name) may not follow")
        }
    }

    private func watch(_ key: Key, as name: String, _ user: HoldfastClient, _ worker: Worker) async throws {
        let (before, way) = (try await user.get(key).revision, worker.pick(Way.allCases))
        try await withThrowingTaskGroup(of: Void.self) { [host] watching in
            watching.addTask {
                try await user.withWatch(of: .key(key), after: before) { changes in
                    for try await batch in changes where !batch.events.isEmpty {
                        host.violate(.permission, "the watch of \(name) got a write from after its revocation")
                    }
                }
            }
            defer { watching.cancelAll() }
            try await revoke(key, of: name, by: way, user, worker)
        }
    }

    private func revoke(_ key: Key, of name: String, by way: Way, _ user: HoldfastClient, _ worker: Worker) async throws
    {
        try await worker.pause(upTo: .milliseconds(500))
        let users = worker.client.users
        switch way {
        case .permission: try await users.revokePermission(on: .key(key), from: name)
        case .grant: try await users.revoke(name, from: name)
        case .role: try await users.removeRole(name)
        case .user: try await users.remove(name)
        case .password: try await users.changePassword(of: name, to: "second")
        }
        let lease = try await worker.client.grantLease(timeToLive: .seconds(60)).id
        try await worker.client.put(key, "secret", lease: lease)
        do {
            if worker.happens(oneIn: 2) { _ = try await user.get(key) } else { try await user.renew(lease) }
            host.violate(.permission, "\(name) has read or renewed its key after a revocation of its \(way)")
        } catch {
            // As a `where` clause, this crashes the compiler of Swift 6.3.1.
            guard error.kind == .permissionDenied || error.isWrongPassword else {
                throw error
            }
            host.log("\(name) is denied")
        }
        try await worker.pause(upTo: .milliseconds(500))
    }
}

extension ClientCertificate {
    /// A certificate that is valid only in the future, and whose key is derived from `text`.
    package static func invented(for text: String, of user: String = "") -> ClientCertificate {
        var certificate = ClientCertificate()
        (certificate.user, certificate.keyHash) = (user, SHA256.of(Array(text.utf8)).bytes)
        (certificate.begins, certificate.ends) = (1 << 36, 1 << 37)
        return certificate
    }
}
