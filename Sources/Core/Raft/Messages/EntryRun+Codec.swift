public import Bytes

/// Encodes entries without their indexes, which are consecutive. Term and stamp are encoded as differences to the previous entry, so a typical
/// entry needs four bytes besides its payload.
extension [Entry] {
    func encode(after previousTerm: Term, into bytes: inout [UInt8]) {
        bytes.appendVarint(UInt64(count))
        var term = previousTerm.number
        var stamp: UInt64 = 0
        for slot in indices {
            // Wrapping subtraction: every value can be encoded, and decoding restores it.
            bytes.append(atMost: 1 + 3 * ByteWriter.varintBytesMax) {
                $0.write(self[slot].kind.rawValue)
                $0.writeVarint(self[slot].term.number &- term)
                $0.writeVarint(self[slot].stamp.nanoseconds &- stamp)
                $0.writeVarint(UInt64(self[slot].payload.count))
            }
            bytes.append(contentsOf: self[slot].payload)
            term = self[slot].term.number
            stamp = self[slot].stamp.nanoseconds
        }
    }

    init?(after previous: LogEnd, from cursor: inout ByteCursor) {
        // An entry has at least four bytes. This limits the capacity that a wrong count can reserve to the size of the message.
        guard let count = cursor.readVarint(), count <= UInt64(cursor.count / 4),
            previous.index.position <= UInt64.max - count
        else { return nil }
        self = []
        reserveCapacity(Int(count))
        var index = previous.index.position
        var term = previous.term.number
        var stamp: UInt64 = 0
        for _ in 0..<count {
            guard let kind = cursor.readBigEndian(UInt8.self).flatMap(Entry.Kind.init(rawValue:)),
                let termStep = cursor.readVarint(), let stampStep = cursor.readVarint(),
                let payload = cursor.readLengthPrefixed()
            else { return nil }
            index += 1
            term &+= termStep
            stamp &+= stampStep
            append(
                Entry(
                    index: LogIndex(index), term: Term(term), stamp: ClusterTime(nanoseconds: stamp), kind: kind,
                    payload: payload))
        }
    }
}

extension EntryRun {
    public func encode(into bytes: inout [UInt8]) {
        bytes.appendVarint(previous.index.position)
        bytes.appendVarint(previous.term.number)
        entries.encode(after: previous.term, into: &bytes)
    }

    /// Accepts any bytes: returns a run or nil. The run may still violate ``isContinuous``.
    public init?(from cursor: inout ByteCursor) {
        guard let index = cursor.readVarint(), let term = cursor.readVarint() else { return nil }
        let previous = LogEnd(Term(term), LogIndex(index))
        guard let entries = [Entry](after: previous, from: &cursor) else { return nil }
        self.init(after: previous, entries)
    }
}
