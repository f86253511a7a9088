internal import Bytes
public import Raft

/// Requests an entry that this member's disk has lost, and the entries before it.
public struct RepairRequest: Hashable, Sendable {
    public var wanted: LogEnd

    public init(wanted: LogEnd) { self.wanted = wanted }
}

/// The response to a ``RepairRequest``.
///
/// Term and index identify one entry, and the same entries precede it in every log (log matching). So a peer that has the requested entry on its disk
/// has the lost entries, and a peer with another entry at that index has none of use.
public enum RepairReply: Hashable, Sendable {
    /// Entries that end with the requested one.
    case entries(EntryRun)
    /// The peer does not have the entry, or no longer has it.
    case unknown(LogEnd)

    /// Maximum bytes of entries in one response. A single entry may be longer.
    public static let bytesMax = 1 << 20

    private enum Tag: UInt8 {
        case entries = 1
        case unknown = 2
    }

    /// The entry that was requested.
    public var wanted: LogEnd {
        switch self {
        case .entries(let run): run.end
        case .unknown(let wanted): wanted
        }
    }
}

extension RepairRequest {
    func encode(into bytes: inout [UInt8]) { wanted.encode(into: &bytes) }

    init?(decoding cursor: inout ByteCursor) {
        guard let wanted = LogEnd(decoding: &cursor) else { return nil }
        self.init(wanted: wanted)
    }
}

extension RepairReply {
    func encode(into bytes: inout [UInt8]) {
        switch self {
        case .entries(let run):
            bytes.append(Tag.entries.rawValue)
            run.encode(into: &bytes)
        case .unknown(let wanted):
            bytes.append(Tag.unknown.rawValue)
            wanted.encode(into: &bytes)
        }
    }

    init?(decoding cursor: inout ByteCursor) {
        guard let tag = cursor.readBigEndian(UInt8.self).flatMap(Tag.init(rawValue:)) else { return nil }
        switch tag {
        case .entries:
            guard let run = EntryRun(from: &cursor) else { return nil }
            self = .entries(run)
        case .unknown:
            guard let wanted = LogEnd(decoding: &cursor) else { return nil }
            self = .unknown(wanted)
        }
    }
}

extension LogEnd {
    fileprivate func encode(into bytes: inout [UInt8]) {
        bytes.appendVarint(term.number)
        bytes.appendVarint(index.position)
    }

    fileprivate init?(decoding cursor: inout ByteCursor) {
        guard let term = cursor.readVarint(), let index = cursor.readVarint() else { return nil }
        self.init(Term(term), LogIndex(index))
    }
}
