/// Compares reads of whole sets with the members' histories.
extension WorkloadChecker {
    /// Checks that each read returned exactly the elements that were added up to the revision in its response.
    mutating func checkSets() {
        var sets: [String: [String]] = [:]
        var rest = versions[...]
        // In order of revisions, so that each addition is processed once.
        for event in history.workloadEvents.filter(\.isLook).sorted(by: { ($0.revision ?? 0) < ($1.revision ?? 0) }) {
            guard case .listed(let set, let found, let revision) = event.kind else { continue }
            while let version = rest.first, version.revision <= revision {
                rest.removeFirst()
                let name = String(version.key.prefix { $0 != "/" })
                let place = sets[name, default: []].partitioningIndex { $0 > version.value }
                sets[name, default: []].insert(version.value, at: place)
            }
            let expected = sets[set] ?? []
            guard found != expected else { continue }
            let (missing, odd) = (Set(expected).subtracting(found), Set(found).subtracting(expected))
            let text =
                if let first = missing.min() {
                    "\(missing.count) elements of \(set) are missing, such as \(first)"
                } else if let first = odd.min() {
                    "\(odd.count) elements were not in \(set) then, such as \(first)"
                } else {
                    "\(set) had \(expected.count) elements then; the response has some twice, or in another order"
                }
            report(.wrongRead, text, [event])
        }
    }
}

extension WorkloadEvent {
    fileprivate var isLook: Bool { if case .listed = kind { true } else { false } }
}
