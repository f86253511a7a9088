package import Holdfast
package import ServerConfiguration
internal import Services
internal import Simulation
internal import StorageTestKit

/// What an operator does with machines. The script finds the files of a member below `/NAME`. Call these between two parts of the faults.
extension WholeWorld {
    package func stopCluster() {
        for member in members {
            member.holds += 1
            member.kill()
        }
    }

    package func startCluster() {
        for member in members {
            member.holds -= 1
            member.start()
        }
    }

    /// Empties the data directories of the stopped members, and returns the settings with which the script can fill them.
    ///
    /// - Parameter token: nil to keep the flags, and with them the cluster ID.
    @discardableResult
    package func wipeCluster(token: String?) -> [ServerSettings] {
        faults?.forgetLeader()
        let model = makeModel()
        return members.compactMap { member in
            member.wipe()
            member.model = model
            member.token = token ?? member.token
            return member.settings(below: "/\(member.machine.name)")
        }
    }

    /// Copies the files of a stopped member. Returns a closure that runs them for a while on another machine, from
    /// which they dial the members.
    package func keepStrayCopy(of name: String) -> () -> Void {
        guard let member = members.first(where: { $0.machine.name == name }) else { return {} }
        let (disk, token) = (member.data.disk, member.token)
        return { [self] in
            let copy = MemberService(
                on: addMachine("x\(extras.count + 1)"), among: members.map(\.machine), member.features, nil, in: self)
            (copy.name, copy.token, copy.isTemporary, copy.data.disk) = (member.name, token, true, disk)
            copy.data.disk.faults = DiskFaults()
            extras.append(copy)
            copy.start()
            copy.holds += 1
            kernel.schedule(after: .seconds(10)) { copy.kill() }
        }
    }

    /// Starts the second site with `--force-new-cluster`.
    package func forceSecondSite() {
        secondSite?.features.flags.append("--force-new-cluster")
        secondSite?.kill()
        secondSite?.model = makeModel()
        secondSite?.start()
    }

    package var memberNames: [String] { members.map(\.machine.name) }

    /// Kills a member, and starts it with other flags or another release. This may also be called during faults.
    package func restart(_ name: String, with change: (inout MemberFeatures) -> Void) {
        guard let member = members.first(where: { $0.machine.name == name }) else { return }
        change(&member.features)
        log("restarts \(name)")
        member.kill()
        member.startSoon()
    }

    /// Starts the second site, and returns the configuration for its clients.
    package func startSecondSite() throws -> HoldfastClient.Configuration {
        let machine = addMachine("s1")
        let member = MemberService(on: machine, among: [machine], features, makeModel(), in: self)
        secondSite = member
        member.start()
        return try HoldfastClient.Configuration(endpoints: [member.endpoint])
    }

    /// Empties the data directory of the stopped second site, and returns the settings with which the calling script can fill it.
    package func wipeSecondSite() -> ServerSettings? {
        guard let member = secondSite else { return nil }
        kernel.process?.machine.root.children[member.machine.name] = member.machine.root
        member.wipe()
        member.model = makeModel()
        return member.settings(below: "/\(member.machine.name)")
    }

    /// Copies the disk of the second site, which has no model from then on. Returns a closure that puts the copy back
    /// while that site is down.
    package func copySecondSite() -> () -> Void {
        guard let member = secondSite else { return {} }
        member.model = nil
        return { [disk = member.data.disk] in member.data.disk = disk }
    }

    package func setSecondSite(isUp: Bool) {
        if isUp { secondSite?.start() } else { secondSite?.losePower() }
    }

    /// Kills the clients, which start again with the endpoints that serve then.
    package func restartClients(atSecondSite: Bool = false) {
        hasSecondSiteTakenOver = atSecondSite
        for client in clients {
            client.kill()
            client.startSoon()
        }
    }

    /// V13: waits until the members have no more entries in a table than clients have calls for it.
    package func checkNothingRemains(in table: String, beyond calls: () -> Int) async throws {
        let end = elapsed + Self.releaseTimeMax
        while true {
            let entries = serving.flatMap(\.usage).filter { $0.name == table }.reduce(0) { $0 + $1.entries }
            guard entries > calls() else { return }
            if elapsed > end { return violate(.v13, "the members have \(entries) \(table) for \(calls()) calls") }
            try await HoldfastClock().sleep(for: .milliseconds(1_100))
        }
    }

    /// V6: ends all clients, and waits until no member counts anything for a call.
    package func checkMemoryReturns() async throws {
        for client in clients {
            client.holds += 1
            client.kill()
        }
        let end = elapsed + Self.releaseTimeMax
        while true {
            try await HoldfastClock().sleep(for: .milliseconds(1_100))
            let left = serving.flatMap { member in
                member.usage.filter { $0.entries != 0 }.map { "\(member.machine.name) has \($0.entries) \($0.name)" }
            }
            guard let first = left.first else { return }
            if elapsed > end { return violate(.v6, "\(Self.releaseTimeMax) after the last client, \(first)") }
        }
    }

    /// A member needs its keepalive to notice a client whose last packets were lost.
    private static let releaseTimeMax = Duration.seconds(120)
}
