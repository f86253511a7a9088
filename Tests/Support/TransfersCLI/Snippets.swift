internal import Holdfast

func number(_ value: Value?) -> Int? { value.flatMap { Int($0.description) } }

func send(_ amount: Int, from payer: String, to payee: String, a: HoldfastClient, b: HoldfastClient) async throws {
    let sent = try await a.transaction { scope -> TransactionScope.PendingMessage? in
        guard let balance = number(try await scope.get("accounts/\(payer)")), balance >= amount else { return nil }
        scope.put("accounts/\(payer)", "\(balance - amount)")
        return scope.publish("\(payer) \(payee) \(amount)", to: "transfers")
    }
    if let offset = sent?.offset { try await a.topic("transfers").relay(to: b).wait(for: offset) }
}

func credit(a: HoldfastClient, b: HoldfastClient) async throws {
    try await a.topic("transfers").relay(to: b).run { message, scope in
        let words = message.value.description.split(separator: " ")
        let (payer, payee, amount) = (words[0], words[1], Int(words[2]) ?? 0)
        if let balance = number(try await scope.get("accounts/\(payee)")) {
            scope.put("accounts/\(payee)", "\(balance + amount)")
        } else {
            scope.publish("\(message.offset) \(payer) \(amount)", to: "refusals")
        }
    }
}

func refund(a: HoldfastClient, b: HoldfastClient) async throws {
    try await b.topic("refusals").relay(to: a).run { message, scope in
        let words = message.value.description.split(separator: " ")
        let (transfer, payer, amount) = (Int(words[0]) ?? 0, words[1], Int(words[2]) ?? 0)
        guard transfer > number(try await scope.get("last-refund")) ?? 0 else { return }
        let balance = number(try await scope.get("accounts/\(payer)")) ?? 0
        scope.put("accounts/\(payer)", "\(balance + amount)")
        scope.put("last-refund", "\(transfer)")
    }
}
