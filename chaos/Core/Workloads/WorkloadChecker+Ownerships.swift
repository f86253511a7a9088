/// Checks resources that have one owner at a time.
extension WorkloadChecker {
    private typealias Ownership = (event: WorkloadEvent, token: Int64)

    /// Checks that no two clients own a resource at the same time, that fencing tokens only rise, that lookups return the owner, and that no client
    /// writes after a later owner.
    mutating func checkOwnerships() {
        var ownerships: [String: [Ownership]] = [:]
        for event in history.workloadEvents {
            if case .held(let thing, let token) = event.kind { ownerships[thing, default: []].append((event, token)) }
        }
        for (thing, list) in ownerships {
            let ordered = list.sorted { ($0.event.start, $0.event.end) < ($1.event.start, $1.event.end) }
            ownerships[thing] = ordered
        }
        for (thing, list) in ownerships.sorted(by: { $0.key < $1.key }) { checkOrder(list, of: thing) }
        for event in history.workloadEvents {
            guard case .found(let thing, let token) = event.kind else { continue }
            check(event, token, against: ownerships[thing] ?? [])
        }
        checkTokens()
    }

    private mutating func checkOrder(_ ownerships: [Ownership], of thing: String) {
        guard var last = ownerships.first else { return }
        for next in ownerships.dropFirst() {
            let isSame = next.event.client == last.event.client && next.token == last.token
            if !isSame, next.event.start < last.event.end {
                let time = min(next.event.end, last.event.end) - next.event.start
                report(
                    .twoHolders, "two clients held \(thing) for \(Seconds.text(time, digits: 6))",
                    [last.event, next.event])
            } else if !isSame, next.token <= last.token {
                report(
                    .fallingToken, "the later owner of \(thing) did not get a higher token", [last.event, next.event])
            }
            if next.event.end >= last.event.end { last = next }
        }
    }

    /// A lookup must return the owner if the same client owned the resource during the whole lookup.
    private mutating func check(_ look: WorkloadEvent, _ token: Int64, against ownerships: [Ownership]) {
        let count = ownerships.partitioningIndex { $0.event.start > look.start }
        guard let present = ownerships[..<count].last, present.event.end >= look.end, present.token != token else {
            return
        }
        report(.staleRead, "another client held it all that time", [present.event, look])
    }

    private mutating func checkTokens() {
        var highest: [String: StoredVersion] = [:]
        for version in versions {
            guard let token = OwnershipGenerator.token(version.value) else {
                report(.inventedValue, "\(RegisterChecker.text(version)) has no fencing token")
                continue
            }
            if let before = highest[version.key], let known = OwnershipGenerator.token(before.value), token < known {
                let writer = history.workloadEvents.filter {
                    if case .wrote(version.key, version.value, _) = $0.kind { true } else { false }
                }
                report(
                    .staleWrite, "\(RegisterChecker.text(version)) was written after \(RegisterChecker.text(before))",
                    writer)
            } else {
                highest[version.key] = version
            }
        }
    }
}
