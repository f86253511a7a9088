/// Checks the counters that clients increment while they hold the lock.
extension LockChecker {
    /// A number and the fencing token with which it was written. Two holders never write the same pair.
    private struct Count: Hashable {
        var number: Int
        var token: Int64

        init(_ number: Int, _ token: Int64) { (self.number, self.token) = (number, token) }

        init?(_ value: String) {
            let words = value.split(separator: " ")
            guard words.count == 2, let number = Int(words[0]), let token = Int64(words[1]) else { return nil }
            self.init(number, token)
        }
    }

    /// Checks that the members contain every number that was written, in the correct order.
    mutating func checkStore() {
        guard let first = history.evidence.first else { return }
        for member in history.evidence where member.versions != first.versions {
            report(.divergence, "m\(member.member) and m\(first.member) have different numbers", [])
        }
        var writers: [Count: LockEvent] = [:]
        for hold in holds {
            for event in hold.counts {
                if let number = event.number(of: .store) { writers[Count(number, hold.token)] = event }
            }
        }
        var kept: Set<Count> = []
        var last = Count(0, 0)
        for version in first.versions {
            guard let count = Count(version.value) else {
                report(.inventedValue, "no client wrote \(version.value) at revision \(version.revision)", [])
                continue
            }
            kept.insert(count)
            check(count, after: last, in: "the store", [writers[last], writers[count]].compactMap { $0 })
            last = count
        }
        for (count, event) in writers {
            switch event.kind {
            case .counted where !kept.contains(count):
                report(
                    .lostWrite, "no member has the acknowledged number \(count.number) with token \(count.token)",
                    [event])
            case .rejected where kept.contains(count):
                report(
                    .appliedFailure,
                    "the number \(count.number) with token \(count.token) was rejected, but took effect", [event])
            default: break
            }
        }
    }

    /// Checks the numbers that clients wrote to the file. The file itself contains only the last one.
    mutating func checkFile() {
        var counts: [(count: Count, event: LockEvent)] = []
        for hold in holds {
            for event in hold.counts {
                if case .counted(.file, let number) = event.kind { counts.append((Count(number, hold.token), event)) }
            }
        }
        counts.sort { ($0.count.number, $0.event.time) < ($1.count.number, $1.event.time) }
        for (before, after) in zip(counts, counts.dropFirst()) {
            // A killed holder may have written a number without reporting it.
            var expected = before.count
            if after.count.number > before.count.number { expected.number = after.count.number - 1 }
            check(after.count, after: expected, in: "the file", [before.event, after.event])
        }
    }

    private mutating func check(_ count: Count, after last: Count, in place: String, _ events: [LockEvent]) {
        if count.token < last.token {
            report(
                .staleWrite,
                "\(place) accepted \(count.number) with token \(count.token) after a write with token \(last.token)",
                events)
        } else if count.number != last.number + 1 {
            report(
                .lostUpdate,
                "the counter in \(place) went from \(last.number) to \(count.number): it must increase by 1",
                events)
        }
    }
}

extension LockEvent {
    /// Returns the number in this event, if it belongs to the counter.
    fileprivate func number(of counter: Counter) -> Int? {
        switch kind {
        case .counted(counter, let number), .rejected(counter, let number, _), .unknown(counter, let number, _): number
        default: nil
        }
    }
}
