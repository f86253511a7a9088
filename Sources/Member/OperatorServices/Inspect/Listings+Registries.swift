internal import Bytes
internal import Coordination
internal import HoldfastAPI
internal import MVCC

/// Partition groups, and the messages of a topic.
extension Listings {
    /// A page of groups ends early when they have this many partitions.
    private static let partitionsMax = 32_768
    /// A page of messages ends early when their payloads have this many bytes.
    private static let payloadBytesMax = 8 << 20

    func groups(_ request: InspectRequest) -> GroupListing {
        var (listing, partitions) = (GroupListing(), 0)
        let page = names(below: PartitionGroup.prefix, endingWith: UInt8(ascii: "/"), request)
        (listing.header, listing.next) = (header, page.next)
        for name in page.names {
            guard partitions < Self.partitionsMax else {
                listing.next = name + [UInt8(ascii: "/")]
                break
            }
            let group = PartitionGroup(name, in: view)
            partitions += group?.partitions.count ?? 0
            listing.groups.append(String(decoding: name, as: UTF8.self))
            listing.balances.append(group.map(Self.balance) ?? GroupBalance())
        }
        return listing
    }

    private static func balance(of group: PartitionGroup) -> GroupBalance {
        var (balance, owned) = (GroupBalance(), [Revision: UInt64]())
        for partition in group.partitions where !partition.isUnused {
            balance.partitions += 1
            owned[partition.owner, default: 0] += 1
            if partition.next != .zero, partition.next != partition.owner { balance.moving += 1 }
        }
        let counts = group.members.map { owned[$0.number] ?? 0 }
        (balance.members, balance.fewest, balance.most) = (UInt64(counts.count), counts.min() ?? 0, counts.max() ?? 0)
        (balance.unowned, balance.byLoad) = (owned[.zero] ?? 0, group.settings.assignor == .load)
        return balance
    }

    /// The caller has checked the permission. `next` is the offset before which the list continues.
    func messages(of topic: Topic, _ request: InspectRequest) -> MessageListing {
        var (listing, bytes) = (MessageListing(), 0)
        listing.header = header
        guard let status = TopicStatus(of: topic, in: view) else { return listing }
        let end = min(status.next, request.number.map { Int64(clamping: $0) } ?? .max)
        func range(from offset: Int64) -> KeyRange { KeyRange(key: topic.key(of: offset), end: topic.key(of: end)) }
        guard status.first < end else { return listing }
        // Offsets jump after a restore, so the start of the page is searched.
        var (low, high) = (status.first, end)
        while low < high {
            let middle = low + (high - low) / 2
            if view.count(range(from: middle)) > Self.rowsMax { low = middle + 1 } else { high = middle }
        }
        var query = RangeQuery(range(from: low))
        query.keysOnly = true
        for key in ((try? view.range(query))?.keyValues ?? []).reversed() where bytes < Self.payloadBytesMax {
            guard let message = view.get(key.key).map({ TopicMessage($0, of: topic) }) else { continue }
            var (listed, payload) = (ListedMessage(), ListedVersion())
            (payload.revision, payload.unixSeconds) = (message.revision.number, times[message.revision])
            payload.valueBytes = UInt64(message.payload.count)
            let shown = topic == .audit ? Self.journalRecordBytes : Self.valueStartBytes
            payload.valueStart = Array(message.payload.prefix(shown))
            (listed.offset, listed.payload) = (message.offset, payload)
            listed.user = String(decoding: message.user, as: UTF8.self)
            listing.messages.append(listed)
            bytes += message.payload.count
        }
        if let last = listing.messages.last?.offset, last > status.first { listing.next.appendBigEndian(last) }
        return listing
    }
}
