// The code of the page on simulated tests.

import Holdfast
import HoldfastTestKit

/// A store outside the cluster. It knows nothing about locks, but it can compare tokens.
actor Ledger {
    private(set) var numbers: [Int] = []
    private var highestToken: Int64 = 0

    func nextNumber(token: Int64?) -> Int? { accepts(token) ? numbers.count + 1 : nil }

    func add(_ number: Int, token: Int64?) { if accepts(token) { numbers.append(number) } }

    private func accepts(_ token: Int64?) -> Bool {
        guard let token else { return true }
        highestToken = max(highestToken, token)
        return token == highestToken
    }
}

func issueInvoices(to ledger: Ledger, _ client: HoldfastClient, sendsToken: Bool) async throws {
    try await client.campaign(in: "billing", announcing: "", timeToLive: .seconds(2)) { leadership in
        let token = sendsToken ? leadership.token.number : nil
        while let number = await ledger.nextNumber(token: token) {
            // The time that the request takes. Once it is sent, a cancellation does not stop it.
            try? await client.clock.sleep(for: .milliseconds(200))
            await ledger.add(number, token: token)
            try Task.checkCancellation()
        }
        throw HoldfastError(.staleToken, .notApplied, "the ledger has seen a later leader")
    }
}

func checkInvoices(sendsToken: Bool, seeds: Range<UInt64> = 0..<200) async throws {
    try await simulate(members: 3, seeds: seeds) { world in
        let ledger = Ledger()
        for name in ["a", "b", "c"] {
            world.process(name) { client in try await issueInvoices(to: ledger, client, sendsToken: sendsToken) }
        }
        try await world.run(for: .seconds(20))
        let numbers = await ledger.numbers
        world.expect(Set(numbers).count == numbers.count, "an invoice number was issued twice")
    }
}
