internal import ClientCommands
internal import EtcdAPI
internal import Holdfast
internal import MVCC
internal import Simulation
internal import WholeSimulation
internal import Workloads

/// `migrate` follows, is aborted or taken over, switches, and is run again. A Holdfast cluster stands in for etcd.
struct MigrateScenario {
    private let sites: TwoSites
    private var commands: CommandRunner

    private var source: SpareSite { sites.source }
    private var destination: SpareSite { sites.destination }

    init(_ sites: TwoSites) {
        (self.sites, commands) = (sites, sites.commands)
        commands.instruments.standsInForEtcd = true
    }

    private func line() throws -> [String] {
        try sites.flags(from: commands.pick(["from", "endpoints"])) + commands.some(of: ["--drop-registries"], oneIn: 4)
    }

    func play() async throws {
        try await sites.changeKeys()
        let lease = try await source.connected { try await $0.grantLease(timeToLive: .seconds(1_000)).id }
        try await sites.commands.expect(1, "migrate", line())
        try await commands.expect(2, "migrate", line() + ["--abort", "--follow-only"])
        try await rejectOtherAlarm()
        let grace = commands.pick([nil, 100, 2_000])
        var done: CommandOutput?
        let follower = try await commands.running("migrate", line() + ["--follow-only"]) { command in
            try await commands.waitUntilNil {
                try await destination.serves() ? "the new cluster serves before the switch" : nil
            }
            for _ in 0..<2 {
                try await sites.changeKeys()
                try await commands.sleep(for: .milliseconds(300))
            }
            commands.require(!command.hasEnded, "`migrate --follow-only` has ended without a cause")
            switch commands.run.choose(below: 3) {
            case 0: return
            case 1:
                try await commands.expect(0, "migrate", line() + ["--abort"])
                let left = try await destination.connected { try await $0.count(.all).content }
                commands.require(left == 0, "\(left) keys remain after `migrate --abort`")
            default: done = try await move(grace: grace)
            }
            try await commands.waitForEnd(of: command, "another run has taken its migration over")
        }
        commands.require(follower.code != 0 && follower.output.isEmpty, "--follow-only must not switch", follower)
        if done == nil {
            try await sites.changeKeys()
            if commands.happens(oneIn: 2) {
                try await source.connected { try await $0.compact(to: .init(source.revision)) }
            }
            done = try await move(grace: grace)
        }
        let remaining = try await destination.connected { try await $0.lease(lease).remaining }
        let full = Duration.seconds(1_000 + (grace ?? 300))
        commands.require((full - .seconds(45)...full).contains(remaining), "a lease has \(remaining) of \(full)", done)
        try await runAfterSwitch()
    }

    /// An alarm that is not its own stays.
    private func rejectOtherAlarm() async throws {
        guard commands.happens(oneIn: 2) else { return }
        try await source.connected { client in
            _ = try await client.ask(.alarm, AlarmRequest(action: .activate, memberID: 7, alarm: .noSpace))
            try await commands.expect(1, "migrate", line() + commands.some(of: ["--abort"]))
            commands.require(try await client.alarms().count == 1, "`migrate` has cleared the alarm of another")
            _ = try await client.ask(.alarm, AlarmRequest(action: .deactivate, memberID: 7, alarm: .noSpace))
        }
    }

    private func move(grace: Int?) async throws -> CommandOutput {
        let result = try await commands.expect(0, "migrate", line() + (grace.map { ["--lease-grace=\($0)s"] } ?? []))
        destination.user = source.user ?? destination.user
        guard let old = source.history, let new = destination.history else { return result }
        let (keys, leases) = (old.keys.list(.all, at: source.revision), old.leases(at: old.now))
        let summary =
            "Migrated \(keys.count) keys, \(leases.count) leases and \(source.user == nil ? 0 : 1) users at revision \(source.revision)."
        commands.require(result.output.hasPrefix(summary), "`migrate` must print `\(summary)`", result)
        commands.require(result.number(after: "within ") == Int64(grace ?? 300), "wrong time to stop etcd", result)
        commands.require(
            new.keys.list(.all, at: new.keys.last) == keys && new.leases(at: new.now) == leases,
            "the new cluster must have the keys and leases of the old one", result)
        commands.require(old.moments[old.now].hasNoSpace, "the old cluster must stay closed", result)
        return result
    }

    private func runAfterSwitch() async throws {
        let again = try await commands.expect(0, "migrate", line())
        commands.require(
            again.number(after: "already finished, at revision ") == source.revision, "it is finished", again)
        try await commands.expect(1, "migrate", line() + ["--abort"])
        try await source.connected { client in
            let alarms = try await client.alarms()
            commands.require(!alarms.isEmpty, "a run after the switch has opened the old cluster")
            for alarm in alarms { try await client.disarm(alarm) }
        }
        if commands.happens(oneIn: 2) { try await sites.changeKeys() }
        // Both clusters are open now.
        try await commands.expect(1, "migrate", line())
        commands.require(try await destination.serves(), "the new cluster must serve after the switch")
    }
}
