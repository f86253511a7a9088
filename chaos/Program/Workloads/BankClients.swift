internal import Holdfast
internal import ChaosCore

/// Clients that transfer money between accounts, and sometimes add up all balances.
struct BankClients {
    let context: WorkloadContext

    func run() async throws {
        try await HoldfastClient.connected(to: context.endpoints) { client in
            _ = try await client.transaction {
                $0.then {
                    for (number, account) in BankGenerator.accounts.enumerated() {
                        $0.put(Key(account), Value(BankGenerator.value(BankGenerator.firstBalance, by: 0, number)))
                    }
                }
            }
        }
        try await context.each(context.numbers, serve)
    }

    private func serve(_ number: Int, _ client: HoldfastClient) async throws {
        var plan = BankGenerator(seed: context.seed, client: number)
        var turn = 0
        try await context.takeTurns {
            turn += 1
            if let transfer = plan.next() {
                await move(transfer, number, turn, client)
            } else {
                await addUp(number, client)
            }
        }
    }

    /// Does nothing if another client has changed an account, or if the balance is too low.
    private func move(
        _ transfer: BankGenerator.Transfer, _ number: Int, _ turn: Int, _ client: HoldfastClient
    ) async {
        guard let from = try? await client.get(Key(transfer.from)).content,
            let to = try? await client.get(Key(transfer.to)).content,
            let source = BankGenerator.balance(from.value.description),
            let target = BankGenerator.balance(to.value.description),
            source >= transfer.amount
        else { return }
        let value = BankGenerator.value(source - transfer.amount, by: number, turn)
        await context.recorder.write(number, client, transfer.from, value, isConditional: true) {
            let outcome = try await client.transaction {
                $0.when(.revision(from.key, equals: from.modified), .revision(to.key, equals: to.modified))
                $0.then {
                    $0.put(from.key, Value(value))
                    $0.put(to.key, Value(BankGenerator.value(target + transfer.amount, by: number, turn)))
                }
            }
            guard case .succeeded(let revision, _) = outcome else { return nil }
            return revision
        }
    }

    private func addUp(_ number: Int, _ client: HoldfastClient) async {
        let start = context.recorder.now
        guard let read = try? await client.list(.prefix(Key(BankGenerator.keyPrefix))) else { return }
        let sum = read.content.reduce(0) { $0 + (BankGenerator.balance($1.value.description) ?? 0) }
        context.recorder.note(number, since: start, .summed(sum, revision: read.revision.number))
    }
}
