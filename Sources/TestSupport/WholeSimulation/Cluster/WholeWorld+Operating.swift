package import Holdfast
package import ServerConfiguration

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
        return members.compactMap { member in
            member.wipe()
            member.token = token ?? member.token
            return member.settings(below: "/\(member.machine.name)")
        }
    }

    package var memberNames: [String] { members.map(\.machine.name) }

    /// Returns the configuration of its clients.
    package func startSecondSite() throws -> HoldfastClient.Configuration {
        let machine = addMachine("s1")
        let member = MemberService(on: machine, among: [machine], features, in: self)
        secondSite = member
        member.start()
        return try HoldfastClient.Configuration(endpoints: [member.endpoint])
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
}
