/// Finds anomalies in a history of the workload `append`.
///
/// The final state of a list shows the order of its appends, and the length of a list in a read shows between which appends the read happened. This
/// gives the order of transactions without using revisions. If it has a cycle, the transactions were not serializable. The method is that of Elle
/// (Kingsbury and Alvaro, 2020); the names of anomalies are Adya's.
struct ListAppendChecker {
    let workloadEvents: [WorkloadEvent]
    let transactions: [ListTransaction]
    /// The final state of each list.
    private(set) var lists: [String: [Int]] = [:]
    /// Indexes into ``transactions`` by the appended number.
    private(set) var writers: [Int: Int] = [:]
    var anomalies: [Anomaly] = []

    private init(_ history: History) {
        var (workloadEvents, transactions) = ([WorkloadEvent](), [ListTransaction]())
        for event in history.workloadEvents {
            guard case .transacted(let transaction) = event.kind else { continue }
            for appending in transaction.appendings { writers[appending.number] = transactions.count }
            workloadEvents.append(event)
            transactions.append(transaction)
        }
        (self.workloadEvents, self.transactions) = (workloadEvents, transactions)
        for version in history.evidence.first?.state ?? [] {
            guard version.key.hasPrefix(ListGenerator.keyPrefix) else { continue }
            guard let numbers = ListGenerator.numbers(version.value) else {
                report(.inventedValue, "\(RegisterChecker.text(version)) is not a list")
                continue
            }
            lists[version.key] = numbers
        }
    }

    static func anomalies(in history: History) -> [Anomaly] {
        var checker = ListAppendChecker(history)
        checker.checkLists()
        checker.checkTransactions()
        checker.checkOrder()
        return checker.anomalies
    }

    mutating func report(_ kind: Anomaly.Kind, _ explanation: String, _ positions: [Int] = []) {
        guard anomalies.count < RegisterChecker.anomaliesMax else { return }
        anomalies.append(Anomaly(kind, explanation, workloadEvents: Set(positions).sorted().map { workloadEvents[$0] }))
    }

    /// Whether the transaction was acknowledged, or one of its appends is in the final state.
    func isCarriedOut(_ transaction: ListTransaction) -> Bool {
        switch transaction.ending {
        case .committed: true
        case .unknown: transaction.appendings.contains(where: isKept)
        case .conflicted, .failed: false
        }
    }

    private func isKept(_ appending: ListTransaction.Appending) -> Bool {
        lists[appending.list]?.contains(appending.number) == true
    }

    // MARK: Final lists

    /// Checks that each number occurs once, in the list to which a client appended it.
    private mutating func checkLists() {
        for (list, numbers) in lists.sorted(by: { $0.key < $1.key }) {
            var seen: Set<Int> = []
            for number in numbers {
                let writer = writers[number]
                if !seen.insert(number).inserted {
                    report(.duplicatedWrite, "\(list) has \(number) more than once", writer.map { [$0] } ?? [])
                }
                let appending = ListTransaction.Appending(list: list, number: number)
                if writer.map({ transactions[$0].appendings.contains(appending) }) != true {
                    report(.inventedValue, "no client appended \(number) to \(list)")
                }
            }
        }
    }

    /// Checks that acknowledged transactions are complete, that failed ones had no effect, and that none was applied partially. Every list in a read
    /// must be a prefix of the final list.
    private mutating func checkTransactions() {
        for (position, transaction) in transactions.enumerated() {
            let kept = transaction.appendings.filter(isKept)
            switch transaction.ending {
            case .committed:
                for lost in transaction.appendings where !kept.contains(lost) {
                    report(.lostWrite, "\(lost.number) is not in \(lost.list) at the end", [position])
                }
            case .conflicted, .failed:
                for appending in kept {
                    report(
                        .appliedFailure, "\(appending.number) is in \(appending.list) although the transaction failed",
                        [position])
                }
            case .unknown:
                if !kept.isEmpty, kept.count < transaction.appendings.count {
                    report(
                        .halfTransaction, "of its numbers only \(kept[0].number) is there, in \(kept[0].list)",
                        [position])
                }
            }
            for reading in transaction.readings { check(reading, position) }
        }
    }

    private mutating func check(_ reading: ListTransaction.Reading, _ position: Int) {
        let kept = lists[reading.list] ?? []
        guard !kept.starts(with: reading.numbers) else { return }
        let common = zip(kept, reading.numbers).prefix { $0 == $1 }.count
        let odd = reading.numbers[common]
        let writer = writers[odd]
        let instead = common < kept.count ? "\(kept[common])" : "nothing more"
        let wasRejected = writer.map { !isCarriedOut(transactions[$0]) } == true
        report(
            wasRejected ? .abortedRead : .wrongRead,
            "it returned \(odd) in \(reading.list), where the list has \(instead) at the end",
            [position] + (writer.map { [$0] } ?? []))
    }
}
