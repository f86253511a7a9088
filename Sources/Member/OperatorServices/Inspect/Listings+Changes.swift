internal import Bytes
internal import Coordination
internal import HoldfastAPI
internal import MVCC

/// The history of a prefix, from which a user finds the moment before a mistake.
extension Listings {
    /// The most changes and revisions that one page examines, whether they are of the prefix or not.
    static let changesExaminedMax = 10_000

    /// The keys whose deletion is not compacted, each with that deletion as its version.
    func deletedKeys(_ request: InspectRequest) -> KeyListing {
        var listing = KeyListing()
        listing.header = header
        var (examined, bytes) = (0, 0)
        let parts = KeyRange.prefix(request.name).overlap(request.start).map(readableParts) ?? []
        for part in parts where listing.next.isEmpty {
            view.scanDeleted(part) { deletion in
                guard listing.entries.count < Self.rowsMax, bytes < Self.keyBytesMax, examined < Self.changesExaminedMax
                else {
                    listing.next = deletion.key
                    return false
                }
                examined += 1
                guard deletion.modified > view.compacted else { return true }
                var entry = ListedKey()
                (entry.key, entry.current) = (deletion.key, version(deletion))
                bytes += entry.key.count
                listing.entries.append(entry)
                return true
            }
        }
        return listing
    }

    /// `next` is a revision, and a position among its changes.
    func changes(_ request: InspectRequest) -> ChangeListing {
        var listing = ChangeListing()
        let floor = max(view.compacted, .initial)
        (listing.header, listing.compacted) = (header, floor.number)
        var (revision, position) = (view.revision, 0)
        if request.from.count == 16 {
            let numbers = [request.from.prefix(8), request.from.suffix(8)].map {
                Int64(clamping: $0.reduce(UInt64(0)) { $0 << 8 | UInt64($1) })
            }
            if numbers[0] <= revision.number { (revision, position) = (Revision(numbers[0]), Int(numbers[1])) }
        }
        let parts = readableParts(of: .prefix(request.name))
        var (left, bytes) = (Self.changesExaminedMax, 0)
        while revision > floor, !parts.isEmpty {
            guard left > 0, listing.revisions.count < Self.rowsMax, bytes < Self.keyBytesMax else {
                listing.next.appendBigEndian(revision.number)
                listing.next.appendBigEndian(Int64(position))
                break
            }
            var row = ListedRevision()
            let count = view.visitChanges(at: revision, from: position, countMax: left) { key, isDeletion in
                if parts.contains(where: { $0.contains(key) }) { bytes += row.add(key, isDeletion: isDeletion) }
            }
            if row.puts + row.deletions > 0 {
                (row.revision, row.unixSeconds) = (revision.number, times[revision])
                listing.revisions.append(row)
            }
            let rest = max(count - position, 0)
            (revision, position) = rest > left ? (revision, position + left) : (Revision(revision.number - 1), 0)
            left -= max(rest, 1)
        }
        return listing
    }

    func revision(_ request: InspectRequest) -> RevisionAtTime {
        var found = RevisionAtTime()
        found.header = header
        found.revision = times.mark(atUnixMilliseconds: request.unixMilliseconds)?.revision.number ?? 0
        return found
    }
}

extension ListedRevision {
    /// Returns the bytes that the row has gained.
    fileprivate mutating func add(_ key: [UInt8], isDeletion: Bool) -> Int {
        if isDeletion { deletions += 1 } else { puts += 1 }
        guard (isDeletion ? deletions : puts) <= Self.keysMax else { return 0 }
        if isDeletion { deletedKeys.append(key) } else { putKeys.append(key) }
        return key.count
    }
}
