internal import Coordination
internal import MVCC
internal import ResponseChecks
internal import Simulation
internal import Workloads

/// The commands for leases.
extension CommandWorkload {
    func onLeases(_ worker: Worker) -> CommandLineCall {
        let lease = MVCC.LeaseID(draw.lease(worker))
        let id = Self.text(of: lease)
        func lives(_ window: Window) -> [CommittedHistory.LeaseLife?] {
            window.moments.map { window.history?.lease(lease, at: $0) }
        }
        switch worker.draw(below: 8) {
        case 0..<3: return grantLease(worker)
        case 3:
            return CommandLineCall(["lease", "revoke", id], changesData: true) { window in
                // These leases hold no locks, so even a break revokes them at once.
                window.applied.filter { $0.command == .breakLease(lease) || $0.command == .revokeLease(lease) }.map {
                    $0.outcome.result == .success(.revokeLease) ? .done("lease \(id) revoked\n") : .failed
                }
            }.inAllFormats
        case 4..<6:
            return CommandLineCall(["lease", "keep-alive", id, "--once"]) { window in
                let isRenewed = window.applied.contains {
                    if case .renewLeases(let all) = $0.command { all.contains(lease) } else { false }
                }
                return lives(window).compactMap { life in
                    guard let seconds = life?.seconds else { return .failed }
                    let text = "lease \(id) keepalived with TTL(\(seconds))\n"
                    return isRenewed ? .done(text, json: ["ttl": "\(seconds)"], table: ["0.ttl": "\(seconds)s"]) : nil
                }
            }.inAllFormats
        default:
            return CommandLineCall(["lease", "timetolive", id]) { window in
                lives(window).map { life in
                    life.map { .done(json: ["granted-ttl": "\($0.seconds)"], table: ["0.granted": "\($0.seconds)s"]) }
                        ?? .failed
                }
            }.inAllFormats
        }
    }

    private func grantLease(_ worker: Worker) -> CommandLineCall {
        let (time, seconds) = worker.pick([("2", 2), ("2001ms", 3), ("2.5s", 3), ("5s", 5)])
        let chosen = worker.happens(oneIn: 4) ? Int64(draw.mark().filter(\.isNumber)).map { 0xC0_0000 + $0 } : nil
        let arguments = ["lease", "grant", time] + (chosen.map { ["--id", String($0, radix: 16)] } ?? [])
        var call = CommandLineCall(arguments, formats: CommandOutput.Format.common) { [draw] window, result in
            window.applied.compactMap { command, _ in
                guard case .grantLease(let lease, let time) = command, time.wholeSeconds == seconds,
                    lease.rawValue == chosen ?? lease.rawValue
                else { return nil }
                let ending = CommandLineCall.Ending.done(
                    "lease \(Self.text(of: lease)) granted with TTL(\(seconds)s)\n",
                    json: ["id": "\(lease.rawValue)", "ttl": "\(seconds)"],
                    table: ["0.lease": Self.text(of: lease), "0.ttl": "\(seconds)s"])
                if ending.admits(result) { draw.add(lease: lease.rawValue) }
                return ending
            }
        }
        call.changesData = true
        return call
    }

    private static func text(of lease: MVCC.LeaseID) -> String {
        let digits = String(lease.rawValue, radix: 16)
        return String(repeating: "0", count: 16 - digits.count) + digits
    }
}
