/// A kind of file in a member's data directory.
public enum StoredFile: String, Hashable, Sendable, CaseIterable {
    /// Contains the IDs of the cluster and the member.
    case identity
    /// Records how the member joined its cluster.
    case origin
    /// The log segment that is being written.
    case lastSegment = "last segment"
    /// The newest full log segment.
    case closedSegment = "closed segment"
    /// The preallocated next segment.
    case spare
    case snapshot
    case olderSnapshot = "older snapshot"

    /// Returns the file's name in a directory. Nil if there is none yet, or if damaging it would lose nothing.
    public func name(in contents: DirectoryContents) -> String? {
        switch self {
        case .identity, .origin, .spare: contents.names.first { $0 == rawValue }
        case .lastSegment: contents.covered <= contents.closed ? contents.segments.last : nil
        case .closedSegment: contents.newestUncovered
        case .snapshot: contents.snapshots.last
        case .olderSnapshot: contents.snapshots.dropLast().last
        }
    }

    /// Returns the name of the file whose copy will be an earlier state of this one after the member has continued for a while.
    public func copied(in contents: DirectoryContents) -> String? {
        switch self {
        case .identity, .origin, .spare, .lastSegment: name(in: contents)
        // This segment will be full by then.
        case .closedSegment: contents.segments.last
        // A snapshot never changes. The previous snapshot is the closest to an earlier state.
        case .snapshot, .olderSnapshot: contents.snapshots.dropLast().last
        }
    }

    /// Whether a copy of the file with this name is an earlier state of the current file.
    public func isEarlier(_ copied: String, in contents: DirectoryContents) -> Bool {
        guard let name = name(in: contents) else { return false }
        switch self {
        case .identity, .origin, .spare, .lastSegment, .closedSegment: return name == copied
        case .snapshot, .olderSnapshot: return name != copied
        }
    }

    /// Whether a copy can still become an earlier state of the file.
    public func mayBeEarlier(_ copied: String, in contents: DirectoryContents) -> Bool {
        switch self {
        case .identity, .origin, .spare, .snapshot, .olderSnapshot: true
        case .lastSegment: contents.segments.last == copied
        case .closedSegment: contents.segments.last == copied || contents.newestUncovered == copied
        }
    }

    /// Whether the file belongs to the log.
    public var isSegment: Bool { self == .lastSegment || self == .closedSegment }

    /// Whether a member may fail to start without the file, because only this file proves its votes and acknowledged entries.
    public var provesPromises: Bool {
        switch self {
        case .identity, .lastSegment: true
        case .origin, .closedSegment, .spare, .snapshot, .olderSnapshot: false
        }
    }

    /// Whether a member can work without the file.
    var isSpare: Bool {
        switch self {
        case .origin, .spare, .olderSnapshot: true
        case .identity, .lastSegment, .closedSegment, .snapshot: false
        }
    }
}
