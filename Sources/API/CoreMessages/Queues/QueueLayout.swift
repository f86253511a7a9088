/// The keys of a queue, as members and the library read and write them.
///
///     NAME/ID                   the item
///     NAME.taken/ID             its mark: exists while a worker has it, or until it may be retried
///     NAME.attempts/ID          its version counts the attempts
///     NAME.failed/ID            the item after its last attempt
///     NAME.attempts/failed/ID   the error of a failed item that is too large to be moved. It stays taken
package enum QueueLayout {
    /// All new IDs are in this range. A permission for it covers neither the queue `NAME/urgent` nor the key `NAME/password`.
    package static let newRange = (start: Array("t18".utf8), end: Array("t1g".utf8))
    /// The range of all IDs, including those of earlier releases, which accepted any clock time.
    package static let wholeRange = (start: Array("t0".utf8), end: Array("t8".utf8))

    /// The length of an ID that Holdfast chooses.
    package static let idBytes = 33

    /// The marks of items that no worker has.
    package static let (retryMark, failedMark) = (Array("retry".utf8), Array("failed".utf8))
    /// The workers of a queue have entries in the lock with this prefix and its name.
    package static let workersLock = "holdfast/queues/"

    /// A transaction tries this many items, so that workers which come at the same time each get one.
    package static let candidatesMax = 8
    /// The escaped key of an item is its fencing token, which must fit into the 16 KiB of a request's metadata.
    package static let keyBytesMax = 14_000
    /// A mark is random text, a space, and the name of the worker's process.
    package static let markBytes = 16...96
    package static let reasonBytesMax = 1_024
    /// A failure reason of this size is stored even if the store or a quota is full.
    package static let reasonBytesBeyondLimits = 40
    /// The highest attempt count that can be taken back. Higher counts are rare, and each attempt costs a write.
    package static let attemptsTakenBackMax = 100

    /// The ID that Holdfast gives to an item: `t`, and 16 hexadecimal digits each for the time and a random number.
    package static func id(at time: UInt64, _ random: UInt64) -> [UInt8] {
        // The range has the years 2024 to 2043. Other times are moved into it.
        let time = (0x18...0x1F).contains(time >> 56) ? time : 0x18 << 56 | time & ~(0xFF << 56)
        return Array("t\(digits(time))\(digits(random))".utf8)
    }

    package static func isChosenByHoldfast(_ id: [UInt8]) -> Bool {
        id.count == idBytes && id[0] == UInt8(ascii: "t") && id[1] <= UInt8(ascii: "7")
            && id.dropFirst().allSatisfy(isDigit)
    }

    private static func isDigit(_ byte: UInt8) -> Bool {
        (UInt8(ascii: "0")...UInt8(ascii: "9")).contains(byte) || (UInt8(ascii: "a")...UInt8(ascii: "f")).contains(byte)
    }

    /// The ID at the end of a key, if Holdfast has chosen it.
    package static func chosenID(in key: [UInt8]) -> [UInt8]? {
        guard key.dropLast(idBytes).last == UInt8(ascii: "/") else { return nil }
        let id = Array(key.suffix(idBytes))
        return isChosenByHoldfast(id) ? id : nil
    }

    package static func digits(_ number: UInt64) -> String {
        let text = String(number, radix: 16)
        return String(repeating: "0", count: 16 - text.count) + text
    }

    /// The suffix with which a part of the name ends, if the items of such a queue would be the records of another.
    package static func reservedSuffix(in name: [UInt8]) -> String? {
        let parts = name.split(separator: UInt8(ascii: "/"))
        return [".taken", ".attempts", ".failed"].first { suffix in
            parts.contains { $0.suffix(suffix.utf8.count).elementsEqual(suffix.utf8) }
        }
    }

    /// The first ID after this one that can be of the same queue. A queue whose name continues with a slash is skipped as a whole.
    package static func successor(of id: some Collection<UInt8>) -> [UInt8] {
        let own = Array(id.prefix { $0 != UInt8(ascii: "/") })
        return own + [own.count == id.count ? 0 : UInt8(ascii: "/") + 1]
    }
}

/// A range of the IDs of items. One with as many marks as items has no free item, so a search need not read all taken ones.
package struct ItemIDs {
    package var start: [UInt8]
    /// Nil for all further ones.
    package var end: [UInt8]?

    package init(start: [UInt8] = [], end: [UInt8]? = nil) { (self.start, self.end) = (start, end) }

    package func contains(_ id: [UInt8]) -> Bool {
        !id.lexicographicallyPrecedes(start) && end.map(id.lexicographicallyPrecedes) ?? true
    }

    package func split(at ids: [[UInt8]]) -> [ItemIDs] {
        let inner = Set(ids.filter { contains($0) && $0 != start }).sorted { $0.lexicographicallyPrecedes($1) }
        return zip([start] + inner, inner + [end]).map { ItemIDs(start: $0, end: $1) }
    }

    /// Where to split the range, for IDs in hexadecimal digits. The parts grow sixteenfold with the distance from the
    /// start, and the largest is divided again.
    package var boundaries: [[UInt8]] {
        let common = zip(start, end ?? []).prefix { $0 == $1 }.count
        let digits = "0123456789abcdef".utf8.map { start.prefix(common) + [$0] as [UInt8] }
        return digits + (common..<min(start.count, common + 18)).map { start.prefix($0 + 1) + [.max] }
    }
}
