/// Identifies a watcher of a hub. Never reused.
public struct WatcherID: Hashable, Comparable, Sendable {
    /// Starts at 1 and rises in the order in which watchers were added.
    public let number: UInt64
    private let slot: UInt32

    /// The index at which the hub stores the watcher. Small, and reused after the watcher is removed.
    var place: Int { Int(slot) }

    init(_ number: UInt64, at place: Int) {
        self.number = number
        slot = UInt32(place)
    }

    public static func < (a: WatcherID, b: WatcherID) -> Bool { a.number < b.number }
}

/// The events that a watcher receives.
public struct WatchFilter: Hashable, Sendable {
    public var range: KeyRange
    public var wantsPuts: Bool
    public var wantsDeletes: Bool
    /// Whether events contain the previous version of the key.
    public var wantsPrevious: Bool

    public init(_ range: KeyRange, wantsPuts: Bool = true, wantsDeletes: Bool = true, wantsPrevious: Bool = false) {
        self.range = range
        self.wantsPuts = wantsPuts
        self.wantsDeletes = wantsDeletes
        self.wantsPrevious = wantsPrevious
    }

    /// The approximate memory of a watcher with this filter.
    public var byteCount: Int { 512 + range.key.count + range.end.count }

    func wants(_ kind: Change.Kind) -> Bool {
        switch kind {
        case .put: wantsPuts
        case .delete: wantsDeletes
        }
    }
}
