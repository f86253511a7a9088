/// Why a snapshot was rejected.
public enum StateSnapshotError: Error, Hashable, Sendable {
    /// A format of another release.
    case unknownFormat(UInt8)
    /// A part of the state that this release does not know, and without which it must not continue.
    case unknownSection(UInt8)
    case malformed
}
