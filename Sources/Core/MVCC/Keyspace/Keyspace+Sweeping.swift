/// The progress of a pass over the changes up to a floor. Each of them has made the versions before it unreachable.
struct Sweep: Sendable {
    /// The floor when this pass was requested. If it has risen since, another pass follows.
    var floor: Revision
    /// Nil until the pass has begun.
    var cursor: ChangeLog.Cursor?
}

extension Keyspace {
    /// Raises the floor. Older versions become unreachable at once, and ``sweep(_:)`` removes them later.
    mutating func compact(to revision: Revision) {
        floor = revision
        if sweep == nil { sweep = Sweep(floor: revision) }
    }

    /// Looks at up to `budget` changes, removes what they have replaced, and packs the chunks. Returns the unused part of the budget,
    /// which is above 0 only when nothing is left to sweep.
    mutating func sweep(_ budget: Int) -> Int {
        var left = budget
        while left > 0, var pass = sweep.take() {
            var cursor =
                pass.cursor.take() ?? ChangeLog.Cursor(changes, from: intactFrom.number, through: pass.floor.number)
            intactFrom = max(intactFrom, pass.floor)
            while left > 0, let id = cursor.next(in: changes) {
                left -= 1
                removeUnreachable(through: id, at: pass.floor.number)
            }
            guard left > 0, versions.pack(&left) else {
                sweep = Sweep(floor: pass.floor, cursor: cursor)
                break
            }
            changes.forget(below: pass.floor.number)
            sweep = pass.floor < floor ? Sweep(floor: floor) : nil
        }
        return max(left, 0)
    }

    /// Removes the versions before one that is not above the floor, and also that one if it is a tombstone below the floor.
    ///
    /// What the floor's own revision has made stays, because a watcher may start there.
    mutating func removeUnreachable(through id: VersionID, at floor: Int64) {
        guard let last = versions.layout(of: id) else { return }
        var next = last.header.link.previous
        while let layout = versions.layout(of: next) {
            next = layout.header.link.previous
            if min(layout.header.modified, last.header.modified) < floor { removeFromHistory(layout) }
        }
        guard last.header.isTombstone, last.header.modified < floor else { return }
        versions[id]?.withKey { key in
            guard deleted.find(key) == id else { return }
            deleted.remove(1, from: key)
            deletedKeyBytes -= key.count
        }
        removeFromHistory(last)
    }

    private mutating func removeFromHistory(_ layout: VersionLayout) {
        historySize.add(layout, sign: -1)
        versions.remove(layout)
    }
}
