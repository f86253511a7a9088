internal import MVCC

/// The name of a user: UTF-8, compared byte by byte.
public struct UserName: Hashable, Comparable, Sendable {
    public var utf8: [UInt8]

    public init(utf8: [UInt8]) { self.utf8 = utf8 }
    public init(_ text: String) { utf8 = Array(text.utf8) }

    public var text: String { String(decoding: utf8, as: UTF8.self) }
    public var isEmpty: Bool { utf8.isEmpty }

    /// The user that must exist before authentication can be enabled.
    public static let root = UserName("root")

    @inlinable
    public static func == (a: Self, b: Self) -> Bool { a.utf8 == b.utf8 }

    public func hash(into hasher: inout Hasher) { utf8.withUnsafeBytes { hasher.combine(bytes: $0) } }

    public static func < (a: Self, b: Self) -> Bool { KeyRange.precedes(a.utf8, b.utf8) }
}
