internal import Coordination
internal import MVCC

/// Compares the results that clients of registries received with the log.
extension RegistryWorkload {
    func check(against reference: ReferenceState) {
        world.counters += model.counters
        if model.counters[.fencedOff] > 0 { world.marks.hit(.fencedOff) }
        if let finding = model.finding { return violate(finding.invariant, finding.text) }
        checkResults()
        if let finding = model.locks.check(outside.writes, under: LockUser.Lock.exclusive.queue) {
            return violate(finding.invariant, finding.text)
        }
        checkSubscribers(reference)
        checkTransfers(reference)
    }

    /// Checks K6, and that the sum of all accounts stays the same.
    private func checkTransfers(_ reference: ReferenceState) {
        guard clients.contains(where: { $0.user is TransferUser }), world.violations.isEmpty else { return }
        let checker = TransferChecker(reference.changes)
        world.counters[.transfersDone] += checker.count
        if let finding = checker.finding { return violate(finding.invariant, finding.text) }
        let expected = Transfers.opening * Int64(Transfers.accounts) * 2
        if checker.total != expected { violate(.k6, "the accounts have \(checker.total) where there were \(expected)") }
    }

    /// Checks B1 to B4.
    private func checkSubscribers(_ reference: ReferenceState) {
        let subscribers = clients.compactMap { client in
            (client.user as? TopicSubscriber).map { (client.index, $0.events) }
        }
        guard !subscribers.isEmpty else { return }
        let checker = TopicChecker(reference.changes)
        if let finding = checker.checkSenders() { return violate(finding.invariant, finding.text) }
        world.counters[.messagesPublished] += checker.count
        for (client, events) in subscribers {
            world.counters[.messagesDelivered] += events.count
            guard let finding = checker.check(events) else { continue }
            return violate(finding.invariant, "client \(client + 1) \(finding.text)")
        }
    }

    /// K4: each result that a client received equals the one in the log.
    private func checkResults() {
        for (number, call) in calls.enumerated() where !call.isAboutLease {
            guard case .responded(let outcome) = call.status else { continue }
            if outcome.leavesIDFree {
                guard model.outcomes[number] != nil else { continue }
                return violate(.k5, "registry request \(number) was rejected, and is in the log with another result")
            }
            guard let done = model.outcomes[number] else {
                return violate(.k4, "registry request \(number) completed and is not in the log")
            }
            guard done.result != outcome.result || done.revision != outcome.revision else { continue }
            return violate(
                .k4,
                "registry request \(number) returned \(outcome.result) at \(outcome.revision.number), and the log did \(done.result) at \(done.revision.number)"
            )
        }
    }

    /// L6, U1, A3, during the run: no two clients consider themselves holders of a resource that they may not hold together.
    func checkHeldResources(of index: Int) {
        guard world.violations.isEmpty, clients[index].isSure(at: now) else { return }
        for resource in clients[index].user.heldResources {
            var holders: [RegistryClient] = []
            var modes: [FencedLockEntry.Mode] = []
            for client in clients where client.isSure(at: now) {
                for other in client.user.heldResources where other.name == resource.name {
                    holders.append(client)
                    modes.append(other.mode)
                }
            }
            guard !HeldResource.fit(modes) else { continue }
            let names = holders.map { "client \($0.index + 1)" }.joined(separator: ", ")
            return violate(resource.invariant, "\(names) all assume that they hold \(resource.name)")
        }
    }
}
