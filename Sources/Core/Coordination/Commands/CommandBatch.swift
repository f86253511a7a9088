public import Bytes

/// Several writes of clients in one log entry. They are applied one after the other, each with its own revision and result.
///
///     kind (1 byte) · version (1 byte) · commands, each after its length (varint)
public enum CommandBatch {
    public static let commandsMax = 1_024
    /// The size of the header before the first command, and the maximum overhead of each command.
    public static let headerBytes = 2
    public static let overheadBytes = 5

    /// Whether a command may be batched, which is true of commands that may have conditions. Members search the log for
    /// the other kinds, or identify them by their index.
    public static func mayContain(_ command: ArraySlice<UInt8>) -> Bool {
        command.withUnsafeBytes { bytes in
            var reader = CommandReader(cursor: ByteCursor(bytes))
            while let kind = (try? reader.byte()).flatMap(CommandFormat.Kind.init), (try? reader.byte()) != nil {
                switch kind {
                case .put, .deleteRange, .transaction, .compact, .grantLease, .revokeLease, .conditional, .fence,
                    .topic, .batchCommit, .hold, .unique, .partitions, .oneLock, .key:
                    return true
                case .authorised, .certified, .attributed:
                    guard reader.skipsToCommand(behind: kind) else { return false }
                default: return false
                }
            }
            return false
        }
    }
}

extension ByteWriter {
    /// Begins a ``CommandBatch``. Its commands follow, each with its length.
    public mutating func beginBatch() { begin(.batch) }

    @inline(__always)
    mutating func begin(_ kind: CommandFormat.Kind) {
        write(kind.rawValue)
        write(CommandFormat.version(of: kind))
    }
}

/// The commands of a log entry: those of its ``CommandBatch``, or else its payload. A malformed batch is one command that cannot be decoded.
public struct EntryCommands: Sequence, IteratorProtocol, Sendable {
    public let count: Int
    /// The number of commands that were returned.
    public private(set) var position = 0
    private let payload: ArraySlice<UInt8>
    private var offset = 0

    public init(_ payload: ArraySlice<UInt8>) {
        self.payload = payload
        let batched = payload.withUnsafeBytes { bytes -> Int in
            var (cursor, count) = (ByteCursor(bytes), 0)
            guard cursor.readBigEndian() == CommandFormat.Kind.batch.rawValue,
                cursor.readBigEndian() == CommandFormat.version(of: .batch)
            else { return 0 }
            while !cursor.isAtEnd {
                guard count < CommandBatch.commandsMax, cursor.skipLengthPrefixed() != nil else { return 0 }
                count += 1
            }
            return count
        }
        (count, offset) = batched > 1 ? (batched, CommandBatch.headerBytes) : (1, 0)
    }

    public var isAtEnd: Bool { position == count }

    public mutating func next() -> ArraySlice<UInt8>? {
        guard !isAtEnd else { return nil }
        position += 1
        guard count > 1 else { return payload }
        let length = payload.withUnsafeBytes { bytes in
            var cursor = ByteCursor(UnsafeRawBufferPointer(rebasing: bytes[offset...]))
            defer { offset = bytes.count - cursor.count }
            return cursor.skipLengthPrefixed() ?? 0
        }
        return payload[(payload.startIndex + offset - length)..<(payload.startIndex + offset)]
    }
}

extension ByteCursor {
    /// Returns the length.
    mutating func skipLengthPrefixed() -> Int? { readLengthPrefixedSlice()?.count }
}
