internal import MVCC

/// Below ``OldFeature/exactQuotas`` the larger branch of a transaction counts.
extension QuotaTable {
    func oldGrowth(of operations: [MVCC.Operation], in view: StoreView, _ letsQueuesDrain: Bool) -> Growth {
        var freed: Set<[UInt8]>? = letsQueuesDrain ? [] : nil
        return growth(of: operations, in: view, &freed)
    }

    /// - Parameter freed: the keys whose deletion has been counted; nil if none counts.
    private func growth(of operations: [MVCC.Operation], in view: StoreView, _ freed: inout Set<[UInt8]>?) -> Growth {
        var total = Growth()
        func add(_ position: Int, _ keys: Int, _ bytes: Int) {
            let sum = total[position] ?? (0, 0)
            total[position] = (sum.keys + keys, sum.bytes + bytes)
        }
        for operation in operations {
            switch operation {
            case .range: break
            case .deleteRange(let deletion):
                let key = deletion.range.key
                guard deletion.range == KeyRange(key: key), freed?.insert(key).inserted == true, let old = view.get(key)
                else { continue }
                index.forEach(of: key) { add($0, -1, -key.count - old.value.count) }
            case .put(let put):
                if freed != nil, !put.ignoresValue,
                    QueueKey(put.key, in: view, allowsShortID: false)?.isMark(put.value, mayBeLong: false) == true
                {
                    continue
                }
                index.forEach(of: put.key) { position in
                    guard quotas[position].limitsStorage, !put.ignoresValue else { return }
                    // A smaller value frees nothing here: its put may be in a branch that is not taken.
                    let old = view.get(put.key)?.value.count
                    add(position, old == nil ? 1 : 0, max(put.value.count - (old ?? -put.key.count), 0))
                }
            case .transaction(let nested):
                let branches = growth(of: nested.success, in: view, &freed)
                    .merging(growth(of: nested.failure, in: view, &freed)) {
                        (max($0.keys, $1.keys), max($0.bytes, $1.bytes))
                    }
                // The other branch may free nothing.
                for (position, larger) in branches { add(position, max(larger.keys, 0), max(larger.bytes, 0)) }
            }
        }
        return total
    }
}
