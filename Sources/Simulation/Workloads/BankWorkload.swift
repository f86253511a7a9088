package import Holdfast

/// Moves money between accounts in closure transactions, which also open and close accounts. Others book a seat if no one has it.
package final class BankWorkload: Workload {
    package static let survivesRecovery = true
    private static let total = 100
    private static let accounts = KeyRange.prefix("bank/")
    private let host: WorkloadHost

    package init(_ host: WorkloadHost) { self.host = host }

    package func prepare(_ client: HoldfastClient) async throws {
        try await client.put("bank/0", Value("\(Self.total)"))
    }

    package func work(_ worker: Worker) async throws {
        try await together([
            { try await self.takeTurns(worker) },
            { if self.host.stress != nil { try await worker.keep("a watch") { try await self.watch(worker) } } },
        ])
    }

    private func takeTurns(_ worker: Worker) async throws {
        try await worker.takeTurns(every: host.period(usually: .milliseconds(500))) {
            do {
                try await worker.draw(below: 2) == 0 ? transfer(worker) : book(worker)
            } catch let error as HoldfastError where error.code == .conflict {
                host.logFailure(error)
            }
        }
    }

    private func transfer(_ worker: Worker) async throws {
        let sum = try await worker.client.transaction { scope in
            let accounts = try await scope.range(Self.accounts)
            guard worker.draw(below: 4) > 0, !accounts.isEmpty else { return Self.sum(accounts) }
            let (from, to) = (accounts[worker.draw(below: accounts.count)], Key("bank/\(worker.draw(below: 5))"))
            guard from.key != to else { return Self.sum(accounts) }
            let (balance, amount) = (Self.sum([from]), 1 + worker.draw(below: 40))
            if amount >= balance { scope.delete(from.key) } else { scope.put(from.key, "\(balance - amount)") }
            scope.put(to, "\(Self.sum(accounts.filter { $0.key == to }) + min(amount, balance))")
            return Self.sum(accounts)
        }
        check(sum)
        host.log("read the accounts")
    }

    /// Books the seat if no booking exists. Two bookings change no common key, so only the range read makes them
    /// conflict.
    private func book(_ worker: Worker) async throws {
        let count = try await worker.client.transaction { scope in
            let bookings = try await scope.range(.prefix("seat/"))
            try await worker.pause(upTo: host.period(usually: .milliseconds(200)))
            if bookings.isEmpty { scope.put(Key("seat/\(worker.name)"), "") }
            for booking in bookings { scope.delete(booking.key) }
            return bookings.count
        }
        if count > 1 { host.violate(.linearizable, "the seat has \(count) bookings") }
        host.log("read the bookings")
    }

    /// Checks the total at every revision.
    private func watch(_ worker: Worker) async throws {
        while true {
            do {
                try await worker.client.withListAndWatch(of: Self.accounts) { snapshot, changes in
                    var accounts = snapshot.content
                    for try await batch in changes {
                        for (event, next) in zip(batch.events, batch.events.dropFirst().map(\.revision) + [Revision(0)])
                        {
                            accounts.removeAll { $0.key == event.key }
                            if case .put(let put, _) = event { accounts.append(put) }
                            if next != event.revision { check(Self.sum(accounts)) }
                        }
                    }
                }
            } catch let error as HoldfastError where error.code == .compacted {
                host.log("a watch begins again: \(error)")
            }
        }
    }

    package func unfinished(_ client: HoldfastClient) async throws -> (Promise, String)? {
        check(Self.sum(try await client.list(Self.accounts).content))
        return nil
    }

    private func check(_ sum: Int) {
        if sum != Self.total { host.violate(.linearizable, "the accounts have \(sum) together, not \(Self.total)") }
    }

    private static func sum(_ accounts: [KeyValue]) -> Int {
        accounts.reduce(0) { $0 + (Int($1.value.description) ?? 0) }
    }
}
