/// The state of the preallocated (spare) segment.
enum PreallocatedSegment: Equatable, Sendable {
    case none
    /// It is being zero-filled, or an old segment is being renamed.
    case underWay
    case ready
    /// There was no space for it. `retry` tries again.
    case noSpace(DiskError)

    var isMissing: Bool {
        switch self {
        case .none, .noSpace: true
        case .underWay, .ready: false
        }
    }
}
