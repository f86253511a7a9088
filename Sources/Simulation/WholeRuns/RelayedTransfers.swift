internal import Holdfast
internal import Workloads

/// Moves money from accounts in one cluster to accounts in another. A transfer to a missing account comes back as a refusal.
///
///     payers:  debit ──► transfers ──────► credit, or ──► refusals   :payees
///              refund ◄──────────────────────────────────────┘
///
/// The transfers are also copied to the payees' cluster.
struct RelayedTransfers: Sendable {
    typealias Clusters = (payers: HoldfastClient, payees: HoldfastClient)

    private static let (accounts, opening) = (3, 1_000)
    private static let (transfers, refusals) = ("transfers", "refusals")

    private let run: WholeRun
    private let state = Guarded((isSending: true, wasRestored: false, hasStopped: false))

    init(_ run: WholeRun) { self.run = run }

    func stopSending() { state.change { $0.isSending = false } }

    /// The payees' cluster goes back to a backup.
    func noteRestore() { state.change { $0.wasRestored = true } }

    func prepare(_ clusters: Clusters) async throws {
        for (client, topic) in [(clusters.payers, Self.transfers), (clusters.payees, Self.refusals)] {
            try await repeating { try await client.topic(topic).configure() }
            for number in 0..<Self.accounts {
                try await repeating { try await client.put(Self.account(number), Value("\(Self.opening)")) }
            }
        }
        // Gives the relay a position from before the restore, whatever the faults do.
        try await repeating {
            try await clusters.payees.topic(Self.refusals).relay(to: clusters.payers).reset(to: .oldest)
        }
    }

    /// Retries a step. Other workloads already run, and with a small table of client IDs they can evict this client's
    /// ID until its write times out.
    private func repeating(_ step: () async throws -> Void) async throws {
        while true {
            do {
                return try await step()
            } catch let error as HoldfastError where error.isExplainedByFaults {
                run.logFailure(error)
            }
        }
    }

    func work(_ clusters: Clusters) async throws {
        let transfers = clusters.payers.topic(Self.transfers)
        try await together([
            { try await send(clusters) },
            { try await transfers.relay(to: clusters.payees).run(Self.credit) },
            { try await transfers.relay(to: clusters.payees, named: "copy").copy() },
            { try await refund(clusters) },
        ])
    }

    private static func account(_ number: Int) -> Key { Key("transfer-accounts/\(number)") }

    private static func numbers(_ value: Value?) -> [Int] {
        value?.description.split(separator: " ").compactMap { Int($0) } ?? []
    }

    /// Returns false if the account does not exist.
    private static func add(_ amount: Int, to number: Int, _ scope: TransactionScope) async throws -> Bool {
        guard let balance = numbers(try await scope.get(account(number))).first else { return false }
        scope.put(account(number), "\(balance + amount)")
        return true
    }

    private func send(_ clusters: Clusters) async throws {
        while true {
            try await HoldfastClock().sleep(for: .milliseconds(run.choose(below: 600)))
            guard state.value.isSending else { return }
            let (payer, payee) = (run.choose(below: Self.accounts), run.choose(below: Self.accounts + 1))
            let amount = 1 + run.choose(below: 50)
            do {
                let sent = try await clusters.payers.transaction { scope in
                    _ = try await Self.add(-amount, to: payer, scope)
                    return scope.publish("\(payer) \(payee) \(amount)", to: Self.transfers)
                }
                if run.choose(below: 4) == 0 { try await checkWait(for: sent.offset ?? 0, clusters) }
            } catch let error as HoldfastError where error.isExplainedByFaults || error.code == .conflict {
                run.logFailure(error)
            }
        }
    }

    private func checkWait(for offset: Int64, _ clusters: Clusters) async throws {
        try await clusters.payers.topic(Self.transfers).relay(to: clusters.payees).wait(for: offset)
        let last = Self.numbers(try await clusters.payees.get("transfer-last").content?.value).first ?? 0
        if last < offset, !state.value.wasRestored {
            run.violate(.noLostWrite, "the wait for offset \(offset) has ended, and the last effect is that of \(last)")
        }
        run.log("transfer \(offset) has taken effect")
    }

    private static func credit(_ message: Message, _ scope: TransactionScope) async throws {
        let fields = numbers(message.value)
        scope.put("transfer-last", "\(message.offset)")
        guard try await !add(fields[2], to: fields[1], scope) else { return }
        scope.publish("\(message.offset) \(fields[0]) \(fields[2])", to: refusals)
    }

    /// A restored cluster rejects some transfers a second time, so refunds are deduplicated by the transfer's offset.
    private func refund(_ clusters: Clusters) async throws {
        let relay = clusters.payees.topic(Self.refusals).relay(to: clusters.payers)
        while true {
            do {
                try await relay.run { message, scope in
                    let fields = Self.numbers(message.value)
                    guard fields[0] > Self.numbers(try await scope.get("transfer-refunded")).first ?? 0 else { return }
                    scope.put("transfer-refunded", "\(fields[0])")
                    _ = try await Self.add(fields[2], to: fields[1], scope)
                }
            } catch let error as HoldfastError where error.code == .failedPrecondition && state.value.wasRestored {
                state.change { $0.hasStopped = true }
                do {
                    try await relay.reset()
                } catch let error as HoldfastError where error.isExplainedByFaults || error.code == .conflict {
                    run.logFailure(error)
                }
            }
        }
    }

    /// The relays must catch up, and the accounts must then have their total.
    func checkEnd(of clusters: Clusters, within time: Duration) async throws {
        let end = run.now + time
        while true {
            var finding = "the clusters do not respond"
            do {
                guard let found = try await unfinished(clusters) else { return }
                finding = found
            } catch let error as HoldfastError where error.isExplainedByFaults {
                run.logFailure(error)
            }
            guard run.now < end else { return run.violate(.goesOn, "\(time) after the faults: \(finding)") }
            try await HoldfastClock().sleep(for: .seconds(1))
        }
    }

    private func unfinished(_ clusters: Clusters) async throws -> String? {
        let (transfers, refusals) = (clusters.payers.topic(Self.transfers), clusters.payees.topic(Self.refusals))
        let sent = try await transfers.values()
        let relays = [
            (transfers, transfers.relay(to: clusters.payees)), (refusals, refusals.relay(to: clusters.payers)),
            (transfers, transfers.relay(to: clusters.payees, named: "copy")),
        ]
        for (topic, relay) in relays {
            let last = try await topic.newestOffset() ?? 0
            guard try await relay.position() ?? 0 > last else {
                return "relay \(relay.name) has not passed offset \(last)"
            }
        }
        var total = 0
        for client in [clusters.payers, clusters.payees] {
            total += try await client.list(.prefix("transfer-accounts/")).content.flatMap { Self.numbers($0.value) }
                .reduce(0, +)
        }
        let copies = try await clusters.payees.topic(Self.transfers).values()
        // A debit with an unknown outcome may have come late.
        guard try await transfers.values() == sent else { return "transfers are still sent" }
        if total != 2 * Self.accounts * Self.opening {
            run.violate(.once, "after \(sent.count) transfers the accounts of both clusters have \(total) together")
        }
        if copies != sent {
            run.violate(.messageOrder, "the \(copies.count) copies differ from the \(sent.count) messages")
        }
        let hasMissedRestore = state.value.wasRestored && !state.value.hasStopped
        return hasMissedRestore ? "the relay of the refusals has not stopped, although its source was restored" : nil
    }
}

extension Topic {
    /// The values of the topic's stored messages.
    func values() async throws -> [Value] {
        guard let last = try await newestOffset() else { return [] }
        return try await withMessages(from: .oldest) { messages in
            var values: [Value] = []
            for try await message in messages {
                values.append(message.value)
                if message.offset >= last { break }
            }
            return values
        }
    }
}
