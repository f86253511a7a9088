internal import Coordination
internal import EtcdAPI
internal import MVCC
internal import Raft
internal import Replica
internal import ServiceCore

/// Proposes the slices of each ``PolicyConversion``. The member that has begun a conversion drives it. If the
/// conversion makes no progress, the leader takes over.
final class ConversionDriver {
    private struct Waiter {
        var name: [UInt8]
        var call: Call
        var response: [UInt8]
    }

    /// Slices of one namespace that are proposed at a time. Other writes wait behind no more than these.
    private static let inFlightMax = 4

    private unowned let member: ServiceHost
    private var inFlight: [[UInt8]: Int] = [:]
    private var waiters: [Waiter] = []
    /// The revision of the last slice of each conversion, a second ago.
    private var progress: [[UInt8]: Revision] = [:]

    init(_ member: ServiceHost) { self.member = member }

    var sliceSize: Int { member.slice(PolicyConversion.namesMax) }

    /// Responds to a call when the namespace accepts changes again.
    func finish(_ name: [UInt8], _ call: Call, with response: [UInt8]) {
        // The new policy is in force, so an error must not report it as not applied.
        let timeout = RequestError(.timeout, outcome: .unknown)
        do throws(RequestError) {
            try member.beginWait(of: call, for: .longWork) { [unowned self] end in
                waiters.removeAll { $0.call == call }
                if end.error != nil { call.fail(timeout) }
            }
            waiters.append(Waiter(name: name, call: call, response: response))
        } catch {
            call.fail(timeout)
        }
        drive(name)
    }

    func everySecond() {
        var names = waiters.map(\.name)
        let (before, prefix, node) = (progress, ClaimName.conversionKey([]), member.node)
        progress = [:]
        if node.raft.isLeader, !member.isMigrating {
            for stored in (try? node.state.view.range(RangeQuery(.prefix(prefix))))?.keyValues ?? [] {
                let name = Array(stored.key.dropFirst(prefix.count))
                progress[name] = stored.modified
                if before[name] == stored.modified { names.append(name) }
            }
        }
        for name in names { drive(name) }
    }

    private func drive(_ name: [UInt8]) {
        guard PolicyConversion(of: name, in: member.node.state.view) != nil else {
            let done = waiters.filter { $0.name == name }
            waiters.removeAll { $0.name == name }
            for waiter in done {
                member.endWait(of: waiter.call)
                waiter.call.respond(waiter.response)
            }
            return
        }
        let slice = Command.registry(.unique(.convert(namespace: name, count: sliceSize)), nil)
        while inFlight[name, default: 0] < Self.inFlightMax {
            inFlight[name, default: 0] += 1
            member.submit(.write(command: slice.encode())) { [weak self] reply in
                guard let self else { return }
                inFlight[name] = inFlight[name].flatMap { $0 > 1 ? $0 - 1 : nil }
                // After an error, the periodic check tries again within a second.
                if case .applied(let outcome) = reply, case .success(.registry) = outcome.result { drive(name) }
            }
        }
    }
}
