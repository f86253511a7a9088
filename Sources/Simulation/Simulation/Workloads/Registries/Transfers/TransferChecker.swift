internal import Coordination
internal import MVCC

/// Checks the accounts in all revisions: each request changes one account of each partition, exactly once, in the order of the requests.
struct TransferChecker {
    /// In the order of their publication. The first one has number 1.
    private var requests: [TransferRequest] = []
    private var done: [Int64] = [0, 0]
    private var balances = [[Int64]](
        repeating: [Int64](repeating: Transfers.opening, count: Int(Transfers.accounts)), count: 2)
    private(set) var finding: RegistryModel.Finding?

    init(_ changes: [Int64: [Change]]) {
        for revision in changes.keys.sorted() where finding == nil {
            let puts = (changes[revision] ?? []).filter { $0.kind == .put }.map(\.current)
            requests += puts.filter { Transfers.requests.messages.contains($0.key) }
                .map { TransferRequest(endOf: $0.value) }
            for partition in 0..<2 {
                guard let text = follow(partition, puts) else { continue }
                finding = (.k6, "revision \(revision) \(text)")
            }
        }
    }

    /// Number of requests that both partitions have executed.
    var count: Int { Int(min(done[0], done[1])) }

    /// The sum of all accounts after all published transfers.
    var total: Int64 {
        let onTheirWay = (0..<2).flatMap { partition in
            requests[Int(done[partition])...].map { $0.amount(in: partition) }
        }
        return balances.joined().reduce(0, +) + onTheirWay.reduce(0, +)
    }

    private mutating func follow(_ partition: Int, _ puts: [KeyValue]) -> String? {
        let accounts = (0..<Transfers.accounts).map { Transfers.accountKey(partition, $0) }
        let changed = puts.filter { accounts.contains($0.key) }
        guard let number = Transfers.number(puts.first { $0.key == Transfers.doneKey(partition) }) else {
            return changed.isEmpty ? nil : "changes an account of partition \(partition) for no request"
        }
        guard number == done[partition] + 1, number <= requests.count else {
            return "carries out transfer \(number) in partition \(partition) after \(done[partition])"
        }
        done[partition] = number
        let request = requests[Int(number) - 1]
        let account = request.accounts[partition]
        balances[partition][Int(account)] += request.amount(in: partition)
        guard changed.map(\.key) == [accounts[Int(account)]],
            Transfers.number(changed.first) == balances[partition][Int(account)]
        else { return "carries out transfer \(number) in partition \(partition) otherwise than it was asked for" }
        return nil
    }
}
