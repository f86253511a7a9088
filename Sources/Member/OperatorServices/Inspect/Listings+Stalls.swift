internal import Coordination
public import HoldfastAPI
internal import LockServices
internal import MVCC
public import ServiceCore

/// Deadlocks and stalls as findings: what waits, for which process, since when, and the commands that free it.
extension Listings {
    private static let warningsMax = 20
    private static let notesMax = 5
    private static let second: UInt64 = 1_000_000_000

    /// The findings for the deadlocks and stalls that the user may read, and that still exist.
    func findings(of deadlocks: [Deadlock], _ stalls: [Stall], unixNanoseconds: UInt64) -> [Finding] {
        let unixSeconds = unixNanoseconds / Self.second
        let readable = deadlocks.filter { $0.holders.contains { mayRead($0.name.range) } }
        var findings = readable.prefix(Self.rowsMax).map { finding(of: $0, unixSeconds: unixSeconds) }
        let deadlocked = Set(deadlocks.flatMap(\.holders).map(\.token))
        for (isWarning, countMax) in [(true, Self.warningsMax), (false, Self.notesMax)] {
            var count = 0
            for stall in stalls where stall.isWarning == isWarning && count <= countMax && mayRead(stall.work) {
                if case .hold(.lock(_, let token), false) = stall.work, deadlocked.contains(token) { continue }
                guard let status = state.status(of: stall.work) else { continue }
                count += 1
                var finding = Finding(isWarning ? .warning : .ok, "")
                if count > countMax {
                    finding.text = "more work waits than the \(countMax) \(isWarning ? "warnings" : "notes") above show"
                } else {
                    let age = now - min(stall.since, now)
                    let seconds = age / Self.second
                    (finding.text, finding.remedies) = describe(stall, status, NameText.duration(seconds: seconds))
                    finding.sinceUnixSeconds = (unixNanoseconds - min(age, unixNanoseconds)) / Self.second
                }
                finding.kind = stall.kind
                findings.append(finding)
            }
        }
        return findings
    }

    private func mayRead(_ work: PendingWork) -> Bool {
        return mayRead(work.range)
    }

    private func finding(of deadlock: Deadlock, unixSeconds: UInt64) -> Finding {
        var finding = Finding(.warning, deadlock.cycle(state.locks, mayRead: mayRead) + ".")
        (finding.kind, finding.sinceUnixSeconds) = (Deadlock.kind, times[Revision(deadlock.lastRequest)])
        if finding.sinceUnixSeconds > 0 {
            let seconds = unixSeconds - min(finding.sinceUnixSeconds, unixSeconds)
            finding.text += " They have waited for \(NameText.duration(seconds: seconds))."
        }
        finding.remedies = deadlock.command(state.locks, mayRead: mayRead).map { [Remedy("To end it", $0)] } ?? []
        return finding
    }

    private func describe(_ stall: Stall, _ status: PendingWork.Status, _ time: String) -> (String, [Remedy]) {
        if case .consumer(let topic, let name, _) = stall.work {
            return describe(consumer: name, of: topic, stall, status, time)
        }
        guard let holder = status.holder else { return ("", []) }
        switch stall.work {
        case .handover(let group, let partition, _, _):
            let goal = status.successor.map { " to worker \(NameText.shown($0))" } ?? ""
            return (
                "the handover of partition \(partition) of group \(NameText.shown(group))\(goal) has hung for \(time): \(name(of: holder)) does not release it.",
                [
                    Remedy(
                        "To take its partitions away",
                        NameText.breaking(holder.lease, with: "partition evict", group, holder.member ?? []))
                ]
            )
        case .hold(let hold, isBroken: true):
            let deadline = state.leases[holder.lease]?.deadline ?? 0
            let rest = NameText.duration(seconds: (deadline - min(now, deadline)) / Self.second)
            return (
                "\(name(of: holder)) has blocked \(title(of: hold)) for \(time): its lease is broken, but runs out only in \(rest).",
                [Remedy("Stop that process, and then run", "holdfast lease revoke \(NameText.id(holder.lease)) --now")]
            )
        case .hold(let hold, isBroken: false):
            // `lock --break` would also break the other holders of a shared lock or a semaphore.
            var (command, noun) = (NameText.breaking(holder.lease), "other item")
            if case .lock(let lock, let token) = hold {
                noun = "request"
                if state.locks.entry(token, in: lock)?.mode == .exclusive {
                    command = NameText.breaking(holder.lease, with: "lock --break", lock.bytes)
                }
            }
            return (
                "\(title(of: hold)) has been held by \(name(of: holder)) for at least \(time), with \(Self.count(status.waiting, noun)) waiting. That is normal for a long job.",
                [Remedy("If it hangs", command)]
            )
        case .consumer: return ("", [])
        }
    }

    private func describe(
        consumer: [UInt8], of topic: Topic, _ stall: Stall, _ status: PendingWork.Status, _ time: String
    ) -> (String, [Remedy]) {
        let subject =
            status.share.map { "partition \($0.partition) of consumer group \(NameText.shown($0.group))" }
            ?? "consumer \(NameText.shown(consumer))"
        var text =
            "\(subject) of topic \(NameText.shown(topic.name)) has not advanced for \(time), with \(Self.count(status.waiting, "message")) waiting. "
        let resume = Remedy(
            "To continue with the oldest message", NameText.resetting(status.share?.group ?? consumer, of: topic))
        guard stall.isWarning else {
            // The position of a relay is a copy, and no lock belongs to it.
            guard !consumer.starts(with: "relay/".utf8) || status.share != nil else {
                return (text + "Check that `holdfast relay` runs, and reaches its destination.", [])
            }
            let forget = NameText.resetting(status.share?.group ?? consumer, of: topic, ["--forget"])
            let remedies = [Remedy("If it is no longer used", forget)]
            text += "No process is known to run it"
            return status.next.isAfterGap
                ? (text + ", and its next message was deleted.", [resume] + remedies) : (text + ".", remedies)
        }
        let known = status.holder ?? state.lastHolder(ofConsumer: consumer, of: topic, status)
        let holder = known.flatMap { mayRead($0.range) ? $0 : nil }
        let process = holder.map(name) ?? "a process"
        if status.next.isAfterGap {
            return (text + "Its next message was deleted, so \(process) cannot continue.", [resume])
        }
        // In a batch, or after messages of other partitions, the message that fails may be a later one.
        let offset = status.next.offset
        let skip = NameText.resetting(consumer, of: topic, ["--to", "\(offset + 1)"])
        var remedies = [Remedy("If its log shows that offset \(offset) fails, to skip it", skip)]
        if stall.starts > 0 {
            text += "It was started at least \(stall.starts) times at offset \(offset), last by \(process)."
        } else {
            text += "At offset \(offset) or later, \(process) fails or hangs."
            if let holder, status.holder != nil {
                remedies.append(Remedy("To stop a process that hangs", NameText.breaking(holder.lease)))
            }
        }
        return (text, remedies)
    }

    private func name(of holder: PendingWork.Holder) -> String {
        let process = holder.process.isEmpty ? nil : NameText.label(holder.process)
        let lease = "lease \(NameText.id(holder.lease))"
        return holder.member.map { "worker \(NameText.shown($0)) (\(process ?? lease))" }
            ?? process.map { "process \"\($0)\"" }
            ?? "the client with \(lease)"
    }

    private func title(of hold: PendingWork.Hold) -> String {
        switch hold {
        case .lock(let name, _): NameText.title(name)
        case .membership(let group, _): "its partitions of group \(NameText.shown(group))"
        case .item(let mark, _):
            PendingWork.item(ofMark: mark).map { "item \(NameText.shown($0.id)) of queue \(NameText.shown($0.queue))" }
                ?? "an item"
        }
    }

    private static func count(_ number: Int, _ noun: String) -> String { "\(number) \(noun)\(number == 1 ? "" : "s")" }
}

extension ServiceHost {
    /// The deadlocks, and the stalls that are warnings, without texts: metrics only count them.
    public var stuckWork: [Finding] {
        let stalls = services.find(InspectService.self).tracker.stalls
        return (deadlocks.map { _ in Deadlock.kind } + stalls.filter(\.isWarning).map(\.kind)).map { kind in
            var finding = Finding(.warning, "")
            finding.kind = kind
            return finding
        }
    }
}
