internal import Bytes
package import MVCC

/// An entry in the queue of a fenced lock. It holds the lock or waits for it, until it is released or its lease ends.
///
/// Its token is the revision at which it was added. So of two entries the later one has the higher token, also across restores.
public struct FencedLockEntry: Hashable, Sendable {
    /// Which other entries may hold the lock at the same time.
    public enum Mode: Hashable, Sendable {
        case exclusive
        /// With others that are also shared.
        case shared
        /// With others, up to this number of permits. All clients of the lock must use the same number.
        case permit(of: UInt32)
    }

    public var token: Int64
    public var mode: Mode
    /// How long its place stays taken after the lease of this holder has ended, in milliseconds. For resources that cannot check tokens.
    public var delayMilliseconds: UInt64
    /// The client's description of itself, for people.
    public var label: [UInt8]
    /// The tokens of the locks that stay held while this entry waits. See ``Deadlock``.
    var enclosing: [Int64] = []

    init(token: Int64, mode: Mode, delayMilliseconds: UInt64, label: [UInt8]) {
        self.token = token
        self.mode = mode
        self.delayMilliseconds = delayMilliseconds
        self.label = label
    }

    /// The value of the entry's key.
    func encode() -> [UInt8] {
        var bytes: [UInt8] = []
        mode.encode(to: &bytes)
        bytes.appendVarint(delayMilliseconds)
        bytes.appendLengthPrefixed(label)
        for token in enclosing { bytes.append(signed: token) }
        return bytes
    }

    /// Nil for a value that ``encode()`` did not write.
    package init?(_ keyValue: KeyValue) {
        let read: Self? = keyValue.value.withUnsafeBytes { bytes in
            var reader = CommandReader(cursor: ByteCursor(bytes))
            guard let mode = try? reader.holdMode(), let delay = try? reader.varint(), let label = try? reader.bytes()
            else { return nil }
            var entry = Self(token: keyValue.created.number, mode: mode, delayMilliseconds: delay, label: label)
            while !reader.cursor.isAtEnd, let token = try? reader.signed() { entry.enclosing.append(token) }
            return entry
        }
        guard let read else { return nil }
        self = read
    }
}

extension FencedLockEntry.Mode {
    /// The maximum number of simultaneous holders. All of them must have the same mode.
    package var holdersMax: Int {
        switch self {
        case .exclusive: 1
        case .shared: .max
        case .permit(let count): Int(count)
        }
    }

    func encode(to bytes: inout [UInt8]) {
        switch self {
        case .exclusive: bytes.append(1)
        case .shared: bytes.append(2)
        case .permit(let count):
            bytes.append(3)
            bytes.appendVarint(UInt64(count))
        }
    }
}

extension CommandReader {
    mutating func holdMode() throws(Malformed) -> FencedLockEntry.Mode {
        switch try byte() {
        case 1: return .exclusive
        case 2: return .shared
        case 3:
            let count = try uint32()
            guard count > 0 else { throw Malformed() }
            return .permit(of: count)
        default: throw Malformed()
        }
    }
}
