internal import Bytes

extension Keyspace {
    /// Raises the floor. Older versions become unreachable at once, and ``sweep(_:)`` removes them later.
    mutating func compact(to revision: Revision) {
        floor = revision
        if sweep == nil { sweep = Sweep(floor: revision) }
    }

    /// Checks up to `budget` records of the history and removes the unreachable ones. Returns the unused part of the budget,
    /// which is above 0 only when nothing is left to sweep.
    mutating func sweep(_ budget: Int) -> Int {
        var left = budget
        while left > 0, let pass = sweep {
            if pass.floor > intactFrom {
                intactFrom = pass.floor
                changes.forget(below: pass.floor.number)
            }
            let found = outdated(from: pass, atMost: left)
            left -= found.visited
            historySize.remove(found.size)
            for run in found.runs {
                run.first.key.withUnsafeBytes { key in
                    history.remove(
                        run.count, from: TreePosition(key: key, revision: run.first.revision, order: run.first.order))
                }
            }
            sweep = found.next ?? (pass.floor < floor ? Sweep(floor: floor) : nil)
        }
        return left
    }

    /// Whether a read at `floor` or later can see this version. `next` is the revision of the key's next version in the history.
    ///
    /// It can if the version is above the floor, or if it is the newest one at or below the floor and not a tombstone.
    /// A tombstone exactly at the floor is kept too, because a watcher may start there.
    func isReachable(
        _ key: UnsafeRawBufferPointer, _ record: VersionRecord, next: Int64?, at floor: Revision
    ) -> Bool {
        if record.modified > floor.number || record.isTombstone { return record.modified >= floor.number }
        if let next { return next > floor.number }
        guard let current = live.find(.before(key)) else { unreachable("a version without a successor is alive") }
        return current.modified > floor.number
    }

    /// The unreachable records in a part of the history.
    private struct Outdated {
        /// Runs of adjacent records, which are removed together.
        var runs: [(first: Sweep, count: Int)] = []
        var size = Footprint()
        var visited = 0
        /// Where to continue; nil at the end.
        var next: Sweep?
    }

    /// Checks the next `budget` records.
    private func outdated(from pass: Sweep, atMost budget: Int) -> Outdated {
        var found = Outdated()
        var cursor = pass.key.withUnsafeBytes {
            TreeCursor(history, at: TreePosition(key: $0, revision: pass.revision, order: pass.order))
        }
        var goesOn = false
        var key: [UInt8] = []
        while found.visited < budget, !cursor.isAtEnd {
            cursor.readKey(into: &key)
            let record = cursor.record
            cursor.advance()
            found.visited += 1
            let stays = key.withUnsafeBytes { bytes in
                isReachable(bytes, record, next: cursor.modifiedIfSame(key: bytes), at: pass.floor)
            }
            if !stays {
                found.size.add(record, keyBytes: key.count, isLive: false)
                if !goesOn { found.runs.append((pass.moved(to: key, record), 0)) }
                found.runs[found.runs.count - 1].count += 1
            }
            goesOn = !stays
        }
        if cursor.isAtEnd {
            found.visited = max(found.visited, 1)
        } else {
            found.next = pass.moved(to: cursor.key, cursor.record)
        }
        return found
    }
}

extension TreeCursor {
    /// The revision of the record at the cursor, if it is a version of `key`.
    func modifiedIfSame(key: UnsafeRawBufferPointer) -> Int64? {
        guard !isAtEnd, withKey({ compareBytes($0, key) == 0 }) else { return nil }
        return modified
    }
}
