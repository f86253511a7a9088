internal import Bytes

/// The limits of a tenant. 0 is no limit.
public struct Quota: Hashable, Sendable, CustomStringConvertible {
    public enum Subject: Hashable, Sendable {
        /// The keys, topics, names, groups and locks with this prefix, for all clients together.
        case prefix([UInt8])
        /// The calls of this user. Keys have no owner, so these quotas cannot limit keys or bytes.
        case user([UInt8])
    }

    public var subject: Subject
    /// The number of current keys, and the bytes of these keys and their values. The state machine enforces both.
    public var keys: UInt64 = 0
    public var bytes: UInt64 = 0
    /// Each member enforces these for its own clients.
    public var writesPerSecond: UInt64 = 0
    public var watchers: UInt64 = 0

    public init(_ subject: Subject) { self.subject = subject }

    var limitsStorage: Bool { keys > 0 || bytes > 0 }
    var hasLimits: Bool { limitsStorage || writesPerSecond > 0 || watchers > 0 }

    /// The prefix or the name of the user.
    public var name: [UInt8] {
        switch subject {
        case .prefix(let name), .user(let name): name
        }
    }

    public var isOfUser: Bool { if case .user = subject { true } else { false } }

    /// The ``name`` in ASCII. Stored errors contain this text, so it must not depend on Unicode tables.
    public var nameText: String {
        name.map { byte in
            (0x20...0x7E).contains(byte)
                ? String(Unicode.Scalar(byte)) : "\\x" + String(0x100 + Int(byte), radix: 16).dropFirst()
        }.joined()
    }

    public var description: String { "the quota of \(isOfUser ? "user" : "prefix") \"\(nameText)\"" }

    func encode(to encoded: inout [UInt8]) {
        encoded.append(isOfUser ? 1 : 0)
        encoded.appendLengthPrefixed(name)
        for limit in [keys, bytes, writesPerSecond, watchers] { encoded.appendVarint(limit) }
    }

    init(_ reader: inout CommandReader) throws(CommandReader.Malformed) {
        subject = try reader.flags(1) == 1 ? .user(try reader.policyName()) : .prefix(try reader.policyName())
        (keys, bytes) = (try reader.varint(), try reader.varint())
        (writesPerSecond, watchers) = (try reader.varint(), try reader.varint())
        guard !(isOfUser && limitsStorage) else { throw CommandReader.Malformed() }
    }
}

/// A number of keys, and the bytes of these keys and their values.
public struct QuotaUsage: Hashable, Sendable, AdditiveArithmetic {
    public var keys = 0
    public var bytes = 0

    public static var zero: Self { Self() }

    public static func + (a: Self, b: Self) -> Self { Self(keys: a.keys + b.keys, bytes: a.bytes + b.bytes) }
    public static func - (a: Self, b: Self) -> Self { Self(keys: a.keys - b.keys, bytes: a.bytes - b.bytes) }
}
