internal import ClientCommands
internal import ClientCore
internal import EtcdAPI
internal import Holdfast
internal import HoldfastAPI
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
        guard !commands.happens(oneIn: 3) else { return try await cutAtEachCall() }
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
        if grace == nil {
            let waiting = try await destination.connected { try await $0.lease(lease).remaining }
            commands.require(waiting > .seconds(1_000_000_000), "a lease can expire while etcd renews it", done)
            try await commands.expect(0, "recovery finish", destination.configuration().flags())
        }
        let remaining = try await destination.connected { try await $0.lease(lease).remaining }
        let full = Duration.seconds(1_000 + (grace ?? 0))
        commands.require((full - .seconds(45)...full).contains(remaining), "a lease has \(remaining) of \(full)", done)
        try await runAfterSwitch()
    }

    /// Cuts the command off from the new cluster at later and later steps. The two clusters must never both accept
    /// writes.
    private func cutAtEachCall() async throws {
        // A run needs fewer steps when it continues the one before.
        for steps in (0..<60).map({ $0 / 3 }) {
            let instruments = Instruments(faults: LossOfDestination(afterSteps: steps), sliceMax: commands.run.sliceMax)
            let result = try await Instruments.$current.withValue(instruments) {
                try await commands.execute("migrate", line() + ["--timeout=500ms"])
            }
            let isFinished = try await isFinished()
            commands.require(isFinished || result.code == 1, "a run that is cut must fail", result)
            guard isFinished else { continue }
            let isClosed = source.history.map { $0.moments[$0.now].hasNoSpace }
            return commands.require(isClosed == true, "the old cluster must stay closed", result)
        }
        commands.require(false, "`migrate` does not finish")
    }

    /// With the switch the new cluster gets the users of the old one.
    private func isFinished() async throws -> Bool {
        func ask() async throws -> Bool {
            try await destination.connected { try await $0.ask(.migrationStatus, MigrationStatusRequest()) }.state
                == .finished
        }
        do { return try await ask() } catch is HoldfastError { destination.user = source.user }
        return try await ask()
    }

    /// Checks that `migrate` does not clear an alarm that it has not raised.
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
        func count(_ number: Int, _ noun: String) -> String { "\(number) \(noun)\(number == 1 ? "" : "s")" }
        let summary =
            "Migrated \(count(keys.count, "key")), \(count(leases.count, "lease")) and \(source.user == nil ? "0 users" : "1 user") at revision \(source.revision)."
        commands.require(result.output.hasPrefix(summary), "`migrate` must print `\(summary)`", result)
        commands.require(result.number(after: "within ") == grace.map { Int64($0) }, "wrong time to stop etcd", result)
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

/// Loses the response to a step of a migration, and all later requests about it.
private final class LossOfDestination: CallFaultSource, CallFaults {
    private let responsesLeft: Guarded<Int>

    init(afterSteps steps: Int) { responsesLeft = Guarded(steps) }

    func faults(of method: AnyMethod, _ request: [UInt8]) -> (any CallFaults)? {
        method == .migrationApply || (method == .migrationStatus && responsesLeft.value < 0) ? self : nil
    }

    func wait(at point: CallPoint) async {}

    func isCut(at point: CallPoint) -> Bool {
        if case .response = point { responsesLeft.change { $0 -= 1 } }
        return responsesLeft.value < 0
    }
}
