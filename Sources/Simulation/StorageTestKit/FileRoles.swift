public import Storage

/// The purposes of files in a data directory, derived from their names. Faults and damage can be limited to some of them.
public struct FileRoles: OptionSet, Hashable, Sendable {
    public var rawValue: UInt8

    public init(rawValue: UInt8) { self.rawValue = rawValue }

    /// Log segments.
    public static let log = FileRoles(rawValue: 1)
    /// A preallocated segment.
    public static let spare = FileRoles(rawValue: 2)
    public static let snapshot = FileRoles(rawValue: 4)
    public static let identity = FileRoles(rawValue: 8)
    /// Files that get their final name when they are complete.
    public static let temporary = FileRoles(rawValue: 16)
    public static let other = FileRoles(rawValue: 32)

    public static let all = FileRoles(rawValue: 63)

    /// The role of a file with this name.
    public init(of name: FileName) {
        let text = name.rawValue
        self =
            if text.hasSuffix(".tmp") {
                .temporary
            } else if text.hasPrefix("wal-") {
                .log
            } else if text.hasPrefix("snapshot-") {
                .snapshot
            } else if text == "identity" {
                .identity
            } else if text == "spare" {
                .spare
            } else {
                .other
            }
    }
}
