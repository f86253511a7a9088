public import Bytes
internal import MVCC

/// The format of the conditions before a command.
///
///     flags: 1 issued id · 2 named id · 3 named id without an expiry
///     issued: client · sequence · acknowledged (varints) · digest (8 bytes)
///     named:  text · expires (varint) if it has one · digest (8 bytes)
///     count of fences · of each: kind (1 byte) · name or lease · token
extension Conditions {
    private enum ResourceKind: UInt8 {
        case queue = 1
        case lease = 2
        case hold = 3
        case claim = 4
        case partition = 5
        case item = 6
    }

    /// The first byte of conditions that need ``Feature/requestIDsByText``.
    static let withoutExpiry: UInt8 = 3

    /// - Parameter kind: the command that they are a part of.
    func encode(to bytes: inout [UInt8], after kind: CommandFormat.Kind) {
        let textBytes = if case .named(let text, _) = operation { text.count } else { 0 }
        bytes.append(atMost: 42 + textBytes) { writer in
            writer.begin(kind)
            switch operation {
            case nil: writer.write(0)
            case .issued(let client, let sequence):
                writer.write(1)
                writer.writeVarint(client)
                writer.writeVarint(sequence)
                writer.writeVarint(acknowledged)
                writer.writeBigEndian(digest)
            case .named(let text, let expires):
                writer.write(expires == nil ? Self.withoutExpiry : 2)
                writer.writeLengthPrefixed(text)
                if let expires { writer.writeVarint(expires) }
                writer.writeBigEndian(digest)
            }
            writer.write(UInt8(fences.count))
        }
        for fence in fences {
            switch fence.resource {
            case .queue(let name):
                bytes.append(ResourceKind.queue.rawValue)
                bytes.appendLengthPrefixed(name)
            case .hold(let queue):
                bytes.append(ResourceKind.hold.rawValue)
                bytes.appendLengthPrefixed(queue.name)
            case .item(let mark):
                bytes.append(ResourceKind.item.rawValue)
                bytes.appendLengthPrefixed(mark)
            case .lease(let lease):
                bytes.append(ResourceKind.lease.rawValue)
                bytes.appendBigEndian(lease.rawValue)
            case .claim(let name):
                bytes.append(ResourceKind.claim.rawValue)
                bytes.appendLengthPrefixed(name.namespace)
                bytes.appendLengthPrefixed(name.value)
            case .partition(let group, let partition):
                bytes.append(ResourceKind.partition.rawValue)
                bytes.appendLengthPrefixed(group)
                bytes.appendVarint(UInt64(partition))
            }
            bytes.appendVarint(UInt64(bitPattern: fence.token))
        }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        self.init()
        try read(&reader)
    }

    /// Fills empty conditions.
    mutating func read(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        switch try reader.byte() {
        case 0: break
        case 1:
            operation = .issued(client: try reader.varint(), sequence: try reader.varint())
            acknowledged = try reader.varint()
            digest = try reader.bigEndian(UInt64.self)
        case 2:
            operation = .named(try reader.bytes(), expires: try reader.varint())
            digest = try reader.bigEndian(UInt64.self)
        case Self.withoutExpiry:
            operation = .named(try reader.bytes(), expires: nil)
            digest = try reader.bigEndian(UInt64.self)
        default: throw CommandReader.Malformed()
        }
        let count = Int(try reader.byte())
        guard count <= Self.fencesMax else { throw CommandReader.Malformed() }
        for _ in 0..<count { fences.append(try Self.fence(&reader)) }
        guard !isEmpty else { throw CommandReader.Malformed() }
    }

    private static func fence(_ reader: inout CommandReader) throws(CommandReader.Malformed) -> Fence {
        let resource: Fence.Resource
        switch ResourceKind(rawValue: try reader.byte()) {
        case .queue: resource = .queue(try reader.bytes())
        case .item: resource = .item(mark: try reader.bytes())
        case .lease: resource = .lease(try reader.lease())
        case .hold:
            guard let queue = FencedLockQueue(try reader.bytes()) else { throw CommandReader.Malformed() }
            resource = .hold(queue)
        case .claim: resource = .claim(ClaimName(try reader.bytes(), try reader.bytes()))
        case .partition:
            let (group, partition) = (try reader.bytes(), try reader.varint())
            guard PartitionLimits.isGroup(group), partition < UInt64(PartitionLimits.partitionsMax) else {
                throw CommandReader.Malformed()
            }
            resource = .partition(group, Int(partition))
        case nil: throw CommandReader.Malformed()
        }
        return Fence(resource, token: try reader.signed())
    }
}

/// Fencing tokens in a message between members, in the format of conditions.
extension Fence {
    public static func encode(_ fences: [Fence], to bytes: inout [UInt8]) {
        Conditions(fences: fences).encode(to: &bytes, after: .conditional)
    }

    /// Nil if they are malformed, or there are none.
    public static func decode(_ cursor: inout ByteCursor) -> [Fence]? {
        var reader = CommandReader(cursor: cursor)
        defer { cursor = reader.cursor }
        guard (try? reader.byte()) == CommandFormat.Kind.conditional.rawValue,
            (try? reader.byte()) == CommandFormat.version(of: .conditional),
            let conditions = try? Conditions(&reader), conditions.operation == nil
        else { return nil }
        return conditions.fences
    }
}
